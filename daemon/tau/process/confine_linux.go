package process

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The binary is third-party code that runs as the daemon's user, next to mounted credentials. It is
// therefore sandboxed with Landlock, which needs no privileges, and can access only itself, the
// system libraries and the directory of its pipes. It cannot reach credentials, the Lease's token,
// the ledger or its signing key, nor the daemon's memory and environment under /proc, other
// processes, or the network.

// errOpen means that the kernel cannot confine a process.
var errOpen = errors.New("the kernel does not support Landlock (needs Linux 5.13, and a seccomp profile that allows it)")

// libraries are the system's libraries, and the other files that a process needs to start.
var libraries = []string{"/usr", "/lib", "/lib32", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/zero", "/dev/urandom",
	"/dev/random"}

const (
	reads = unix.LANDLOCK_ACCESS_FS_EXECUTE | unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_READ_DIR
	// ofFiles are the rights that a rule on a single file may have.
	ofFiles = unix.LANDLOCK_ACCESS_FS_EXECUTE | unix.LANDLOCK_ACCESS_FS_READ_FILE | unix.LANDLOCK_ACCESS_FS_WRITE_FILE |
		unix.LANDLOCK_ACCESS_FS_TRUNCATE
)

// confine confines the calling thread and all processes that it starts. The goroutine must be
// locked to the thread and must end without unlocking, so that the thread ends with it.
//
// Without Landlock it returns errOpen if there are credentials to protect. Otherwise it only logs
// that the binary runs unconfined.
func (o *Options) confine() error {
	// The rule is on Root itself. A rule on a path inside could follow a link to a credential.
	own := []string{o.Root}
	if o.Root == "" {
		own = []string{o.Binary, ownFolder(o.Binary)}
	}
	err := confine(own, o.RunDir)
	if errors.Is(err, errOpen) && !o.Guard {
		o.Log.Warn("tau: the binary is not sandboxed, and can read the daemon's files", "why", err)
		return nil
	}
	if err != nil {
		return fmt.Errorf("sandboxing the binary: %w", err)
	}
	return nil
}

func confine(own []string, runDir string) error {
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	if errno != 0 {
		return errOpen
	}
	rights := handled(int(version))
	fd, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, uintptr(unsafe.Pointer(&rights)), unsafe.Sizeof(rights), 0)
	if errno != 0 {
		return fmt.Errorf("creating the ruleset: %w", errno)
	}
	defer func() { _ = unix.Close(int(fd)) }()
	all := rights.Handled_access_fs
	// The daemon writes files in runDir, and a link there could redirect it to the ledger.
	allow := map[string]uint64{runDir: all &^ unix.LANDLOCK_ACCESS_FS_MAKE_SYM, "/dev/null": reads | unix.LANDLOCK_ACCESS_FS_WRITE_FILE}
	for _, path := range append(own, libraries...) {
		allow[path] = reads
	}
	for path, access := range allow {
		if err := permit(int(fd), path, access&all); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("permitting %s: %w", path, err)
		}
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("setting no_new_privs: %w", err)
	}
	if _, _, errno := unix.Syscall(unix.SYS_LANDLOCK_RESTRICT_SELF, fd, 0, 0); errno != 0 {
		return fmt.Errorf("applying the ruleset: %w", errno)
	}
	return nil
}

// handled returns the rights that this version of Landlock can restrict. Each is denied unless a
// rule grants it. No rule grants network access or signals.
func handled(version int) unix.LandlockRulesetAttr {
	r := unix.LandlockRulesetAttr{Handled_access_fs: unix.LANDLOCK_ACCESS_FS_MAKE_SYM<<1 - 1}
	if version >= 2 {
		r.Handled_access_fs |= unix.LANDLOCK_ACCESS_FS_REFER
	}
	if version >= 3 {
		r.Handled_access_fs |= unix.LANDLOCK_ACCESS_FS_TRUNCATE
	}
	if version >= 4 {
		r.Handled_access_net = unix.LANDLOCK_ACCESS_NET_BIND_TCP | unix.LANDLOCK_ACCESS_NET_CONNECT_TCP
	}
	if version >= 6 {
		r.Scoped = unix.LANDLOCK_SCOPE_ABSTRACT_UNIX_SOCKET | unix.LANDLOCK_SCOPE_SIGNAL
	}
	return r
}

// permit grants access to a file, or to a directory tree.
func permit(rules int, path string, access uint64) error {
	fd, err := unix.Open(path, unix.O_PATH|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer func() { _ = unix.Close(fd) }()
	var info unix.Stat_t
	if err := unix.Fstat(fd, &info); err != nil {
		return err
	}
	if info.Mode&unix.S_IFMT != unix.S_IFDIR {
		access &= ofFiles
	}
	rule := unix.LandlockPathBeneathAttr{Allowed_access: access, Parent_fd: int32(fd)}
	_, _, errno := unix.Syscall6(unix.SYS_LANDLOCK_ADD_RULE, uintptr(rules), unix.LANDLOCK_RULE_PATH_BENEATH, uintptr(unsafe.Pointer(&rule)),
		0, 0, 0)
	if errno != 0 {
		return errno
	}
	return nil
}

// ownFolder returns the folder /opt/NAME of a binary below it, where a package keeps its libraries.
// Elsewhere it returns the binary: other files next to it may be credentials.
func ownFolder(binary string) string {
	parts := strings.SplitN(filepath.Clean(binary), "/", 5)
	if len(parts) > 3 && parts[0] == "" && parts[1] == "opt" {
		return "/opt/" + parts[2]
	}
	return binary
}
