package main

import (
	"crypto/ecdsa"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"golang.org/x/mod/semver"
)

// release is what all steps know.
type release struct {
	root      string            // a checkout of the commit
	revision  string            // the commit
	created   time.Time         // when the commit was made
	version   string            // such as v1.2.3
	registry  string            // where images and chart will be, such as registry.example/team
	downloads string            // the address of the folder that will hold the files
	key       *ecdsa.PrivateKey // nil for a release without signatures
	programs  string            // a folder with the built programs, such as linux_amd64/taud
	out       string            // the folder of the release
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(2)
	}
}

func run() (err error) {
	r, err := fromEnvironment()
	if err != nil {
		return err
	}
	r.programs, err = os.MkdirTemp("", "taudaemon-release")
	if err != nil {
		return err
	}
	defer os.RemoveAll(r.programs)
	remove, err := r.checkout(filepath.Join(r.programs, "source"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	if err := r.build(); err != nil {
		return err
	}
	// The folder is renamed at the end, so nobody publishes half a release.
	final := r.out
	r.out += ".tmp"
	if err := errors.Join(os.RemoveAll(r.out), os.RemoveAll(final)); err != nil {
		return err
	}
	if err := r.assemble(); err != nil {
		return err
	}
	if err := os.Rename(r.out, final); err != nil {
		return err
	}
	fmt.Println(final)
	if r.key == nil {
		fmt.Println("This release is not signed. KEY=file signs it.")
	}
	return nil
}

// fromEnvironment reads what the user typed after `make release`, and asks git for the rest.
func fromEnvironment() (*release, error) {
	r := &release{version: os.Getenv("VERSION"), registry: strings.TrimRight(os.Getenv("REGISTRY"), "/"),
		downloads: strings.TrimRight(os.Getenv("DOWNLOADS"), "/")}
	if err := r.validate(); err != nil {
		return nil, err
	}
	tree, err := output("git", "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, err
	}
	r.out = filepath.Join(tree, "bin/release", r.version)
	changes, err := output("git", "-C", tree, "status", "--porcelain")
	if err != nil {
		return nil, err
	}
	if changes != "" {
		return nil, fmt.Errorf("expected a work tree without changes, because a release names its commit; found\n%s",
			changes)
	}
	r.revision, err = output("git", "rev-parse", "HEAD")
	if err != nil {
		return nil, err
	}
	at, err := output("git", "log", "-1", "--format=%ct", r.revision)
	if err != nil {
		return nil, err
	}
	seconds, err := strconv.ParseInt(at, 10, 64)
	if err != nil {
		return nil, err
	}
	r.created = time.Unix(seconds, 0).UTC()
	if file := os.Getenv("KEY"); file != "" {
		if !filepath.IsAbs(file) {
			file = filepath.Join(tree, file)
		}
		r.key, err = readKey(file, os.Getenv("COSIGN_PASSWORD"))
		if err != nil {
			return nil, fmt.Errorf("KEY: %w", err)
		}
	}
	return r, nil
}

// validate refuses what would only fail for the users of the release.
func (r *release) validate() error {
	if r.version == "" || semver.Canonical(r.version) != r.version {
		return fmt.Errorf("VERSION: expected a version such as v1.2.3 or v1.2.3-rc.1, found %q", r.version)
	}
	if _, err := name.NewRepository(r.registry+"/taud", name.StrictValidation); err != nil {
		return fmt.Errorf("REGISTRY: expected where images and chart will be pushed to, "+
			"such as registry.example/team, found %q", r.registry)
	}
	if u, err := url.Parse(r.downloads); err != nil || u.Host == "" {
		return fmt.Errorf("DOWNLOADS: expected the address of the folder that will hold the files, "+
			"such as https://example.org/v1.2.3, found %q", r.downloads)
	}
	return nil
}

// output returns what a program prints. An error has the program's own reason.
func output(program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	var reason strings.Builder
	cmd.Stderr = &reason
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, strings.TrimSpace(reason.String()))
	}
	return strings.TrimSpace(string(out)), nil
}

// checkout writes the commit's files into a new folder, and returns what removes it. The work tree
// would not do: it holds files that git ignores, and people change it during a build.
func (r *release) checkout(folder string) (remove func() error, err error) {
	if _, err := output("git", "worktree", "add", "--quiet", "--detach", folder, r.revision); err != nil {
		return nil, err
	}
	r.root = folder
	return func() error {
		_, err := output("git", "worktree", "remove", "--force", folder)
		return err
	}, nil
}

// assemble makes the release from the built programs.
func (r *release) assemble() error {
	operator, err := r.image("taudaemon", "manager")
	if err != nil {
		return fmt.Errorf("the operator's image: %w", err)
	}
	agent, err := r.image("taud", "taud")
	if err != nil {
		return fmt.Errorf("the agents' image: %w", err)
	}
	if err := r.chart(operator, agent); err != nil {
		return fmt.Errorf("the chart: %w", err)
	}
	if err := r.install(operator, agent); err != nil {
		return fmt.Errorf("install.yaml: %w", err)
	}
	if err := r.downloadable(); err != nil {
		return fmt.Errorf("the programs: %w", err)
	}
	return r.checksums()
}

// write puts a file into the release.
func (r *release) write(name string, content []byte) error {
	return os.WriteFile(filepath.Join(r.out, name), content, 0o644)
}
