package tauprocess

import (
	"debug/elf"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// libraryLinks is the subfolder of a process's working directory that links to each library it
// needs.
const libraryLinks = "lib"

const (
	maxFolders   = 128 // in a run path or ld.so.conf; also bounds the files that ld.so.conf includes
	maxLibraries = 256
)

// commandLine returns the program and first arguments that start the binary in the working
// directory dir.
//
// The kernel would look for the loader of a binary in Root in the daemon's own file system. So
// that loader is started instead, with the binary as its argument. The loader in turn would follow
// absolute links out of Root. So each library is resolved here, and linked into dir. A library that
// is not found is left for the loader to report, because it provides some names itself.
func (o *Options) commandLine(dir string) ([]string, error) {
	if o.Root == "" {
		return []string{o.Binary}, nil
	}
	root, err := o.openRoot()
	if err != nil {
		return nil, err
	}
	defer root.Close()
	program, err := root.object(o.Binary)
	if err != nil {
		return nil, o.binaryError(err)
	}
	if program.loader == "" {
		return []string{filepath.Join(o.Root, program.path)}, nil
	}
	loader, err := root.object(program.loader)
	loader.path = filepath.Join(o.Root, loader.path)
	if errors.Is(err, os.ErrNotExist) && systemHas(program.loader) {
		loader.path = program.loader
		err = nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %s needs the loader %.200q: %w; "+
			"install Tau there with its loader and shared libraries", o.RootField, o.Binary, program.loader, err)
	}
	folders := root.libraryFolders(program)
	libraries, _ := root.libraries(program, folders)
	if !root.spend() {
		return nil, fmt.Errorf("%s: %s: %w", o.RootField, o.Binary, errTooManyLookups)
	}
	if err := os.Mkdir(filepath.Join(dir, libraryLinks), 0o700); err != nil {
		return nil, err
	}
	for name, file := range libraries {
		if strings.Contains(name, "/") { // A loader does not search for it, and its link could be anywhere.
			continue
		}
		if err := os.Symlink(filepath.Join(o.Root, file), filepath.Join(dir, libraryLinks, name)); err != nil {
			return nil, err
		}
	}
	search := []string{libraryLinks}
	for _, folder := range folders { // for dlopen
		if folder = filepath.Join(o.Root, folder); !strings.ContainsAny(folder, ":;$\n") { // syntax to a loader
			search = append(search, folder)
		}
	}
	return []string{loader.path, "--library-path", strings.Join(search, ":"), filepath.Join(o.Root, program.path)}, nil
}

// linkedFiles returns the paths in Root, or on the host, of the binary's loader and libraries, and
// the names of the libraries that were not found. It returns only ELF files, so a binary can't gain
// access to a credential by listing it as a library.
func (o *Options) linkedFiles() (files, missing []string) {
	at := *o
	if at.Root == "" {
		at.Root = "/"
		at.Binary, _ = filepath.Abs(o.Binary) // "" is no ELF file
	}
	root, err := at.openRoot()
	if err != nil {
		return nil, nil
	}
	defer root.Close()
	program, err := root.object(at.Binary)
	if err != nil || program.loader == "" {
		return nil, nil
	}
	folders := root.libraryFolders(program)
	if o.Root == "" {
		folders = append(root.folders(filepath.SplitList(os.Getenv("LD_LIBRARY_PATH"))), folders...)
	}
	found, missing := root.libraries(program, folders)
	if loader, err := root.object(program.loader); err == nil {
		files = append(files, loader.path)
	}
	return slices.AppendSeq(files, maps.Values(found)), missing
}

// systemHas reports whether this dynamic loader exists in the daemon's own file system. The default
// agent image has none. If a custom image does, Root needs only Tau's package.
func systemHas(loader string) bool {
	if !strings.HasPrefix(path.Clean(loader), "/lib") { // the binary's author chooses this path
		return false
	}
	_, err := os.Stat(loader)
	return err == nil
}

func (o *Options) openRoot() (*rootFS, error) {
	root, err := os.OpenRoot(o.Root)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", o.RootField, err)
	}
	return &rootFS{Root: root}, nil
}

// object is an ELF file in a rootFS.
type object struct {
	linkage
	path string // resolved
}

func (r *rootFS) object(name string) (object, error) {
	f, resolved, err := r.open(name)
	if err != nil {
		return object{}, err
	}
	defer f.Close()
	l, err := readLinkage(f)
	return object{l, resolved}, err
}

// searchPath returns the object's run path with $ORIGIN expanded.
func (o object) searchPath() (all []string) {
	origin := path.Dir(o.path)
	for _, entry := range o.runPath[:min(len(o.runPath), maxFolders)] {
		for _, variable := range []string{"$ORIGIN", "${ORIGIN}"} {
			if rest, found := strings.CutPrefix(entry, variable); found {
				entry = origin + rest
			}
		}
		all = append(all, entry)
	}
	return all
}

// multiarch has the first part of Debian's multiarch folder names.
var multiarch = map[elf.Machine]string{elf.EM_X86_64: "x86_64", elf.EM_AARCH64: "aarch64"}

// systemPath returns the configured and the default library folders of the program's loader.
func (r *rootFS) systemPath(program object) []string {
	var all []string
	libc := "gnu"
	if name, _, _ := strings.Cut(path.Base(program.loader), "."); strings.HasPrefix(name, "ld-musl-") {
		libc = "musl"
		all = strings.Fields(strings.ReplaceAll(r.text("/etc/"+name+".path"), ":", " "))
	} else {
		all = r.ldSoConf("/etc/ld.so.conf", map[string]bool{})
	}
	for _, prefix := range []string{"/usr/local", "", "/usr"} {
		all = append(all, prefix+"/lib/"+multiarch[program.machine]+"-linux-"+libc, prefix+"/lib64", prefix+"/lib")
	}
	return all
}

// ldSoConf returns the folders that a file in the format of ldconfig(8) lists or includes.
func (r *rootFS) ldSoConf(file string, seen map[string]bool) (all []string) {
	if seen[file] || len(seen) >= maxFolders {
		return nil
	}
	seen[file] = true
	for line := range strings.Lines(r.text(file)) {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 || words[0] != "include" {
			all = append(all, strings.TrimSpace(line))
			continue
		}
		for _, pattern := range words[1:] {
			if !path.IsAbs(pattern) {
				pattern = path.Join(path.Dir(file), pattern)
			}
			for _, included := range r.glob(pattern) {
				all = append(all, r.ldSoConf(included, seen)...)
			}
		}
	}
	return all[:min(len(all), maxFolders)]
}

// glob returns the sorted matches of a pattern that has wildcards only in its last element.
func (r *rootFS) glob(pattern string) (matches []string) {
	f, _, err := r.open(path.Dir(pattern))
	if err != nil {
		return nil
	}
	defer f.Close()
	names, _ := f.Readdirnames(maxFolders) // ldconfig too skips what it cannot read
	slices.Sort(names)
	for _, name := range names {
		if ok, _ := path.Match(path.Base(pattern), name); r.spend() && ok {
			matches = append(matches, path.Join(path.Dir(pattern), name))
		}
	}
	return matches
}

// libraryFolders returns the folders in which the program's libraries are searched.
func (r *rootFS) libraryFolders(program object) []string {
	return r.folders(append(program.searchPath(), r.systemPath(program)...))
}

// folders resolves the absolute paths among names, and returns those that exist, each once.
func (r *rootFS) folders(names []string) (all []string) {
	for _, name := range names {
		if !path.IsAbs(name) {
			continue
		}
		if resolved, err := r.resolve(name); err == nil && !slices.Contains(all, resolved) {
			all = append(all, resolved)
		}
	}
	return all
}

// libraries returns the resolved path of each library that the program needs, directly or not, by
// its name, and the names that it did not find. It searches breadth first, as a loader does.
func (r *rootFS) libraries(program object, folders []string) (found map[string]string, missing []string) {
	found = map[string]string{}
	for queue := []object{program}; len(queue) > 0 && r.spend(); queue = queue[1:] {
		search := append(r.folders(queue[0].searchPath()), folders...)
		for _, name := range queue[0].needed {
			if found[name] != "" {
				continue
			}
			within := search
			if path.IsAbs(name) {
				within = []string{""}
			}
			for _, folder := range within {
				library, err := r.object(folder + "/" + name)
				if err != nil || library.machine != program.machine {
					continue
				}
				if len(found) == maxLibraries {
					return found, missing
				}
				found[name] = library.path
				queue = append(queue, library)
				break
			}
			if found[name] == "" && len(missing) < maxLibraries {
				missing = append(missing, name)
			}
		}
	}
	return found, missing
}
