package strategy

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

// systemFiles are what interpreters read besides sandbox.System: users, name resolution, root
// certificates and the machine's size.
var systemFiles = []string{
	"/etc/passwd", "/etc/group", "/etc/nsswitch.conf", "/etc/hosts", "/etc/resolv.conf", "/etc/mime.types",
	"/etc/os-release", "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/pki/tls/certs", "/etc/pki/ca-trust",
	"/etc/python3",
	"/proc/cpuinfo", "/proc/meminfo", "/sys/devices/system/cpu",
}

// installed are the parts of a venv, a conda environment or pyenv that hold code. The rest is left
// out, because a prefix such as ~/.local also holds the user's data.
var installed = []string{
	"bin", "lib", "lib64", "libexec", "pyvenv.cfg", "ssl", "share/zoneinfo", "shims", "versions", "version", "plugins",
	"pyenv.d",
}

// versionManagers are pyenv and the programs that share its layout.
var versionManagers = []string{"pyenv", "rbenv", "nodenv"}

// pythonName matches the file name of a Python interpreter.
var pythonName = regexp.MustCompile(`^(python|pypy)[\d.]*t?$`)

// readable collects the paths that a program may read. They are absolute and have no links.
type readable struct {
	// dir is the program's folder, without links, and namedDir is that folder as the user named it.
	dir, namedDir string
	paths         []string
	// The program may read nothing under the paths in private. It may read parts of a folder in
	// shared, but never the whole folder.
	private, shared []string
	// refused are the names that locate did not accept.
	refused []string
}

// readable returns the system's files, the interpreter's installation, and the program's own files.
func (p *Program) readable() *readable {
	r := &readable{dir: resolve(p.Dir), shared: []string{resolve(os.TempDir())}}
	r.namedDir, _ = filepath.Abs(p.Dir) // if it is "", only dir counts
	home, _ := os.UserHomeDir()
	if home != "" {
		r.shared = append(r.shared, resolve(home))
	}
	for _, path := range p.Private {
		r.private = append(r.private, resolve(path))
	}
	for _, path := range slices.Concat(sandbox.System(), systemFiles) {
		r.addAround(resolve(path))
	}
	r.addProgram(p.Command[0])
	for _, arg := range slices.Concat(p.Command[1:], p.pythonPath()) {
		if path, ok := r.locate(arg); ok {
			r.addWithFolder(path)
		}
	}
	names := p.modules(".")
	for _, v := range p.Env {
		_, value, _ := strings.Cut(v, "=")
		names = append(names, value)
	}
	for _, name := range names {
		if path, ok := r.locate(name); ok {
			r.add(path) // without its folder: a key's neighbours are often keys too
		}
	}
	if home != "" {
		r.add(resolve(filepath.Join(home, ".local", "lib"))) // pip install --user
	}
	for dir := r.dir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		r.add(filepath.Join(dir, ".python-version")) // pyenv's choice
	}
	return r
}

// Files returns the program, and those of its arguments that name a file or folder. Of the command
// line, only these words decide what the sandbox may read.
func (p *Program) Files() []string {
	files := p.Command[:1:1]
	for _, arg := range p.Command[1:] {
		if _, err := os.Lstat(p.inDir(arg)); err == nil {
			files = append(files, arg)
		}
	}
	return files
}

// locate returns the file or folder that a name in the program's command, variables or modules
// gives access to. It is the one rule for all of them: no part of the path may be a link, and a
// relative path must stay in the program's folder.
//
// A link can come with a stranger's strategy, and point to any file. Even one that stays in the
// folder can point to a key of the user's. An absolute path is the user's own choice.
func (r *readable) locate(name string) (path string, ok bool) {
	path = r.absolute(name)
	target, err := filepath.EvalSymlinks(path)
	if name == "" || err != nil {
		return "", false // most arguments and values are not paths
	}
	leaves := !filepath.IsAbs(name) && !filepath.IsLocal(name)
	if leaves || target != path {
		r.refused = append(r.refused, name)
		return "", false
	}
	return path, true
}

// absolute returns the path of a name. It resolves only the links that lead to the program's folder.
func (r *readable) absolute(name string) string {
	if !filepath.IsAbs(name) {
		return filepath.Join(r.dir, name)
	}
	if rel, err := filepath.Rel(r.namedDir, name); err == nil && filepath.IsLocal(rel) {
		return filepath.Join(r.dir, rel)
	}
	return filepath.Clean(name)
}

// warnings describes each refused name whose target the program cannot read in another way.
func (r *readable) warnings() (all []string) {
	for _, name := range r.refused {
		target := resolve(r.absolute(name))
		if !slices.ContainsFunc(r.paths, func(allowed string) bool { return within(target, allowed) }) {
			all = append(all, fmt.Sprintf("the strategy may not read %q, which leads to %q through a link or \"..\"; "+
				"if you trust it with that, name it by this absolute path", name, target))
		}
	}
	return all
}

// inDir returns what a path on the program's command line refers to.
func (p *Program) inDir(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(p.Dir, path)
}

// add allows a path and reports whether it did. It refuses a link, and a path that would expose
// something private, the home folder or the shared temporary folder. It also refuses a folder that
// contains "secrets", which may belong to another agent with the same script.
func (r *readable) add(path string) bool {
	if resolved, err := filepath.EvalSymlinks(path); err != nil || resolved != path {
		return false
	}
	if slices.ContainsFunc(r.shared, func(shared string) bool { return within(shared, path) }) {
		return false
	}
	if slices.ContainsFunc(r.private, func(private string) bool {
		return within(path, private) || within(private, path)
	}) {
		return false
	}
	if _, err := os.Lstat(filepath.Join(path, "secrets")); err == nil {
		return false
	}
	r.paths = append(r.paths, path)
	return true
}

// addAround allows all of a folder except what is private in it.
func (r *readable) addAround(path string) {
	if r.add(path) || resolve(path) != path || slices.Contains(r.private, path) || slices.Contains(r.shared, path) {
		return
	}
	entries, _ := os.ReadDir(path) // what cannot be listed stays denied
	for _, entry := range entries {
		r.addAround(filepath.Join(path, entry.Name()))
	}
}

// addWithFolder allows a path, and the folder that a file is in.
func (r *readable) addWithFolder(path string) {
	if info, err := os.Stat(path); err == nil && r.add(path) && !info.IsDir() {
		r.add(filepath.Dir(path))
	}
}

// addProgram allows the first word of the command, and the interpreter in its #! line.
func (r *readable) addProgram(name string) {
	r.addInterpreter(name)
	path, _ := exec.LookPath(name) // "" has no #! line
	if strings.Contains(name, "/") {
		var ok bool
		if path, ok = r.locate(name); !ok {
			return
		}
		r.addWithFolder(path)
		r.addInstallation(path)
	}
	for _, word := range interpreter(path) {
		r.addInterpreter(word)
	}
}

// addInterpreter allows a program of the user's PATH, or a Python, with its installation. Only here
// are links followed, because a venv's Python is one. A stranger can supply a venv too, so its links
// and its pyvenv.cfg give access to nothing but an installed Python.
func (r *readable) addInterpreter(name string) {
	path, err := exec.LookPath(filepath.Base(name))
	switch onPath := err == nil && (name == path || name == filepath.Base(name)); {
	case onPath:
		r.addInstallation(filepath.Join(resolve(filepath.Dir(path)), filepath.Base(path)))
	case isPython(r.absolute(name)):
		path = r.absolute(name)
	default:
		return
	}
	r.addInstallation(resolve(path))
	r.addPyenv(resolve(path))
	r.addVenv(path)
}

// addVenv allows the venv that an executable is in, if any, and the Python that it was made from.
func (r *readable) addVenv(executable string) {
	prefix := filepath.Dir(resolve(filepath.Dir(executable)))
	for _, line := range firstLines(filepath.Join(prefix, "pyvenv.cfg")) {
		if home, ok := strings.CutPrefix(line, "home = "); ok {
			r.addPrefix(prefix)
			r.addPython(filepath.Join(home, "python3"))
		}
	}
}

// addPython allows the installation of a Python, if path leads to one.
func (r *readable) addPython(path string) {
	if isPython(path) {
		r.addInstallation(resolve(path))
	}
}

// isPython reports whether path leads to an executable with the name of a Python.
func isPython(path string) bool {
	_, err := exec.LookPath(path)
	return err == nil && pythonName.MatchString(filepath.Base(resolve(path)))
}

// addInstallation allows an executable, and the installation that it is a part of. It follows no
// link.
func (r *readable) addInstallation(executable string) {
	if _, err := exec.LookPath(executable); err != nil {
		return
	}
	r.add(executable)
	dir := filepath.Dir(executable)
	if name := filepath.Base(dir); name == "bin" || name == "shims" || name == "libexec" {
		r.addPrefix(filepath.Dir(dir))
	}
}

// addPrefix allows the parts of an installation that hold code.
func (r *readable) addPrefix(prefix string) {
	for _, part := range installed {
		r.add(filepath.Join(prefix, part))
	}
}

// addPyenv allows what a pyenv shim needs outside its root: pyenv itself, if a package manager
// installed it, and the versions that are links, such as to a conda environment.
func (r *readable) addPyenv(shim string) {
	if filepath.Base(filepath.Dir(shim)) != "shims" {
		return
	}
	for _, line := range firstLines(shim) {
		if rest, ok := strings.CutPrefix(line, `exec "`); ok {
			manager, _, _ := strings.Cut(rest, `"`)
			if manager = resolve(manager); slices.Contains(versionManagers, filepath.Base(manager)) {
				r.addInstallation(manager)
			}
		}
	}
	versions := filepath.Join(shim, "..", "..", "versions")
	entries, _ := os.ReadDir(versions) // what cannot be listed stays denied
	for _, version := range entries {
		python := filepath.Join(versions, version.Name(), "bin", "python3")
		r.addPython(python)
		r.addVenv(python)
	}
}

// interpreter returns the words of a script's #! line, such as /usr/bin/env and python3.
func interpreter(script string) []string {
	if lines := firstLines(script); len(lines) > 0 && strings.HasPrefix(lines[0], "#!") {
		return strings.Fields(lines[0][len("#!"):])
	}
	return nil
}

// firstLines returns the lines in the first 4 KiB of a regular file, or none.
func firstLines(path string) (lines []string) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	for scanner := bufio.NewScanner(io.LimitReader(file, 4096)); scanner.Scan(); {
		lines = append(lines, scanner.Text())
	}
	return lines
}

// resolve returns the absolute path without links. Its last parts need not exist.
func resolve(path string) string {
	path, _ = filepath.Abs(path) // without a working directory it is "", which add rejects
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if path == "" || filepath.Dir(path) == path {
		return path
	}
	return filepath.Join(resolve(filepath.Dir(path)), filepath.Base(path))
}

// within reports whether path is dir or below it.
func within(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}
