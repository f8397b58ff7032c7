package programs

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"golang.org/x/mod/semver"
)

// Set is a group of programs that come from one source, and the ways to get them.
type Set struct {
	name       string
	programs   []string
	kubernetes bool // KUBERNETES=source applies

	variable            string // names a folder with the programs
	versionFlag, oldest string // how the first program prints its version; without it, PATH is not searched
	downloads           []download
	conda               []string
	build               build
}

// Name returns the name by which scripts ask for the set.
func (s *Set) Name() string { return s.name }

// Found is where the programs of a set are.
type Found struct {
	// Dir is an absolute folder. It may hold other programs too.
	Dir string
	// Source is one of the package's four sources, in words.
	Source string
}

// source is a way to fill a folder of the cache. fetch puts the programs into dir/bin.
type source struct {
	name  string
	pin   any // what decides the result; it names the folder
	fetch func(ctx context.Context, dir string) error
}

// Find returns the set's programs, and fetches them first if this machine has none. It reports its
// progress on standard error. Processes may call it concurrently. It fails if the set's variable
// names a folder that lacks a program, or if no source has the set. Only then does it report why
// each source failed.
func (s *Set) Find(ctx context.Context) (Found, error) {
	sources, err := s.sources()
	if err != nil {
		return Found{}, err
	}
	switch choice := os.Getenv("KUBERNETES"); {
	case s.kubernetes && choice == "source":
		sources = sources[len(sources)-1:]
	case s.kubernetes && choice != "":
		return Found{}, fmt.Errorf("KUBERNETES must be empty or \"source\", got %q", choice)
	case os.Getenv(s.variable) != "":
		dir, err := filepath.Abs(os.Getenv(s.variable))
		if err = errors.Join(err, s.complete(dir)); err != nil {
			return Found{}, fmt.Errorf("%s must name a folder with %v: %w", s.variable, s.programs, err)
		}
		return Found{dir, s.variable}, nil
	default:
		if dir := s.inPath(ctx); dir != "" {
			return Found{dir, "PATH"}, nil
		}
	}
	return s.cachedOrFetched(ctx, sources)
}

// complete returns an error unless dir has every program of the set.
func (s *Set) complete(dir string) error {
	for _, program := range s.programs {
		if _, err := exec.LookPath(filepath.Join(dir, program)); err != nil {
			return err
		}
	}
	return nil
}

var versionNumber = regexp.MustCompile(`\d+\.\d+\.\d+`)

// inPath returns the folder of PATH that has the whole set in a fitting version, or "". A later
// major version is accepted.
func (s *Set) inPath(ctx context.Context) string {
	first, err := exec.LookPath(s.programs[0])
	if s.versionFlag == "" || err != nil || s.complete(filepath.Dir(first)) != nil {
		return ""
	}
	out, err := exec.CommandContext(ctx, first, s.versionFlag).CombinedOutput()
	if err != nil || semver.Compare("v"+versionNumber.FindString(string(out)), s.oldest) < 0 {
		return ""
	}
	return filepath.Dir(first)
}

func (s *Set) cachedOrFetched(ctx context.Context, sources []source) (Found, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return Found{}, err
	}
	cache = filepath.Join(cache, "taudaemon", "programs")
	unlock, err := lock(filepath.Join(cache, s.name+".lock"))
	if err != nil {
		return Found{}, err
	}
	defer unlock()

	folder := func(from source) string {
		return filepath.Join(cache, fmt.Sprintf("%s-%.6x", s.name, sha256.Sum256(fmt.Append(nil, platform, from.pin))))
	}
	for _, from := range sources {
		dir := folder(from)
		if _, err := os.Stat(filepath.Join(dir, doneFile)); err == nil && s.complete(filepath.Join(dir, "bin")) == nil {
			return Found{filepath.Join(dir, "bin"), from.name}, nil
		}
	}
	failures := []error{fmt.Errorf("no source has %v; install them, or micromamba", s.programs)}
	for _, from := range sources {
		dir := folder(from)
		err := s.fill(ctx, dir, from)
		if err == nil {
			return Found{filepath.Join(dir, "bin"), from.name}, nil
		}
		failures = append(failures, fmt.Errorf("%s: %w", from.name, errors.Join(err, os.RemoveAll(dir))))
	}
	return Found{}, errors.Join(failures...)
}

// doneFile marks a folder of the cache as complete. The folder can't be filled elsewhere and then
// renamed, because conda's programs contain their own path.
const doneFile = "done"

// fill fetches the set into dir, and logs every half minute that it is still at work.
func (s *Set) fill(ctx context.Context, dir string, from source) error {
	if err := os.RemoveAll(dir); err != nil { // left by an interrupted attempt
		return err
	}
	result := make(chan error)
	begun := time.Now()
	go func() { result <- from.fetch(ctx, dir) }()
	for {
		select {
		case <-time.After(30 * time.Second):
			s.log("from %s: %.0f s so far", from.name, time.Since(begun).Seconds())
		case err := <-result:
			if err == nil {
				err = s.complete(filepath.Join(dir, "bin"))
			}
			if err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(dir, doneFile), nil, 0o644)
		}
	}
}

func (s *Set) log(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "programs: "+s.name+": "+format+"\n", args...)
}

// lock takes an exclusive lock on a file, which it creates with its folders.
func lock(path string) (unlock func(), err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, err
	}
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return func() { _ = file.Close() }, nil
}

// Root returns the project's folder: the nearest one at or above the working directory that has the
// file PROJECT. A binary built with -trimpath does not know where its source is.
func Root() (string, error) {
	start, err := os.Getwd()
	if err != nil {
		return "", err
	}
	for dir := start; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "PROJECT")); err == nil {
			return dir, nil
		}
		if dir == filepath.Dir(dir) {
			return "", fmt.Errorf("expected the file PROJECT in a folder at or above %s, found none", start)
		}
	}
}
