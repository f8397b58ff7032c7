package strategy

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/sys/sandbox"
)

// systemFiles are what interpreters read besides sandbox.System: users, name resolution, root
// certificates and the machine's size.
var systemFiles = []string{
	"/etc/passwd", "/etc/group", "/etc/nsswitch.conf", "/etc/hosts", "/etc/resolv.conf", "/etc/mime.types", "/etc/os-release",
	"/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/pki/tls/certs", "/etc/pki/ca-trust", "/etc/python3",
	"/proc/cpuinfo", "/proc/meminfo", "/sys/devices/system/cpu",
}

// installed are the parts of a venv, a conda environment or pyenv that hold code. The rest is left
// out, because a prefix such as ~/.local also holds the user's data.
var installed = []string{
	"bin", "lib", "lib64", "libexec", "pyvenv.cfg", "ssl", "share/zoneinfo", "shims", "versions", "version", "plugins", "pyenv.d",
}

// readable collects the paths that a program may read. They are absolute and have no links.
type readable struct {
	paths []string
	// Nothing in private is allowed. Parts of shared may be, but never the whole.
	private, shared []string
}

// readable returns the system's files, the interpreter's installation, and the program's own files.
func (p *Program) readable() []string {
	r := readable{shared: []string{resolve(os.TempDir())}}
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
	program := p.Command[0]
	if strings.Contains(program, "/") {
		program = p.inDir(program)
		r.addOwn(program)
	}
	for _, name := range slices.Concat([]string{program}, interpreter(program)) {
		if path, err := exec.LookPath(name); err == nil {
			r.addInstallation(path)
			r.addInstallation(resolve(path))
			r.addPyenv(resolve(path))
		}
	}
	for _, arg := range slices.Concat(p.Command[1:], p.pythonPath()) {
		if arg != "" {
			r.addOwn(p.inDir(arg))
		}
	}
	for _, module := range p.modules(".") {
		r.add(resolve(p.inDir(module)))
	}
	for _, v := range p.Env {
		if _, value, _ := strings.Cut(v, "="); value != "" {
			r.add(resolve(p.inDir(value))) // without its folder: a key's neighbours are often keys too
		}
	}
	if home != "" {
		r.add(resolve(filepath.Join(home, ".local", "lib"))) // pip install --user
	}
	for dir := resolve(p.Dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		r.add(filepath.Join(dir, ".python-version")) // pyenv's choice
	}
	return r.paths
}

// inDir returns what a path on the program's command line refers to.
func (p *Program) inDir(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(p.Dir, path)
}

// add allows a path and reports whether it did. It does not if the path is a link, or would expose
// something private, the home folder or the shared temporary folder. A folder with secrets in it is
// another agent's, whose script this one may share.
func (r *readable) add(path string) bool {
	if resolved, err := filepath.EvalSymlinks(path); err != nil || resolved != path {
		return false
	}
	if slices.ContainsFunc(r.shared, func(shared string) bool { return within(shared, path) }) {
		return false
	}
	if slices.ContainsFunc(r.private, func(private string) bool { return within(path, private) || within(private, path) }) {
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

// addOwn allows a path of the command line, and the folder that a file is in.
func (r *readable) addOwn(path string) {
	if info, err := os.Stat(path); err == nil && r.add(resolve(path)) && !info.IsDir() {
		r.add(resolve(filepath.Dir(path)))
	}
}

// addInstallation allows an executable, and the installation that it is a part of.
func (r *readable) addInstallation(executable string) {
	r.add(resolve(executable))
	dir := resolve(filepath.Dir(executable))
	if name := filepath.Base(dir); name != "bin" && name != "shims" && name != "libexec" {
		return
	}
	prefixes := []string{filepath.Dir(dir)}
	for _, line := range firstLines(filepath.Join(prefixes[0], "pyvenv.cfg")) {
		if home, ok := strings.CutPrefix(line, "home = "); ok { // the Python that the venv was made from
			prefixes = append(prefixes, filepath.Dir(resolve(home)))
		}
	}
	for _, prefix := range prefixes {
		for _, part := range installed {
			r.add(filepath.Join(prefix, part))
		}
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
			pyenv, _, _ := strings.Cut(rest, `"`)
			r.addInstallation(resolve(pyenv))
		}
	}
	versions := resolve(filepath.Join(shim, "..", "..", "versions"))
	r.add(versions)
	entries, _ := os.ReadDir(versions) // what cannot be listed stays denied
	for _, version := range entries {
		r.addInstallation(filepath.Join(versions, version.Name(), "bin", "python"))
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
