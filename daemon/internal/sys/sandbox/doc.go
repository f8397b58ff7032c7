// Package sandbox confines programs that the daemon starts and does not trust: the Tau binary and a
// local strategy. They run as the daemon's user, so file permissions protect nothing from them.
//
// Landlock limits a program to the files that its [Rules] name. A seccomp filter denies what
// Landlock does not cover: Unix sockets, ways around its TCP rules, changing a file's mode or
// owner, and tracing another process or changing its limits or scheduling. None of this needs
// privileges. On every version of Landlock, a program can neither read nor write other files, nor
// signal the daemon: what an older version cannot restrict, the filter denies. No thread of the
// daemon is ever inside a sandbox: see [Start].
//
// Start reading at [Rules] and [Start].
//
// # Limitations
//
// It needs Linux 5.13 on amd64 or arm64, and /proc. Before Linux 6.12, and on early releases of
// 6.12 to 6.14, a program cannot signal a child or start a session. Before Linux 6.7 it can connect
// to every port: see [ClosesPorts]. A program can learn any file's name, size and times. It can
// also set the times of the user's files, because a filter that denied this would break touch in
// the program's own folder. A program can use up the CPU. Limits hold for each process and file, so
// many of them can use up memory and disk.
package sandbox

import (
	"errors"
	"sync"
)

// ErrUnsupported means that this system cannot confine a program at all.
var ErrUnsupported = errors.New("this system does not support Landlock (needs Linux 5.13, " +
	"and a seccomp profile that allows it)")

// The first versions of Landlock that can restrict each of these.
const (
	sinceTruncate = 3 // Linux 6.2
	sincePorts    = 4 // Linux 6.7
	sinceSignals  = 6 // Linux 6.12
)

// Version returns the kernel's Landlock ABI, or 0 without one. It asks once, so that no later error
// can start a program unconfined. Only tests replace it, to imitate an older kernel.
var Version = sync.OnceValue(landlockVersion)

// Check returns ErrUnsupported if this system cannot confine a program, and otherwise nil.
func Check() error {
	if Version() == 0 {
		return ErrUnsupported
	}
	return nil
}

// ClosesPorts reports whether this kernel blocks port 80 and Rules.ExceptPort. If not, a program
// with Network can connect to every port. With ExceptPort, it can then listen on none.
func ClosesPorts() bool { return Version() >= sincePorts }

// Rules list all that a program may access. A folder includes what is below it, and a path that
// does not exist is skipped.
type Rules struct {
	// Read may be read and executed.
	Read []string
	// Write may also be changed, except that no symbolic link can be created there: the daemon could
	// be made to follow it.
	Write []string
	// Network allows sockets other than Unix sockets. Without it, a program can only use
	// socketpair. This is enforced on every Landlock version. TCP port 80 stays blocked for all hosts,
	// because a cloud's metadata service would give the program the machine's cloud role.
	Network bool
	// ExceptPort, if not 0, is a TCP port that stays blocked despite Network. It is blocked for all
	// hosts, because Landlock can't filter by address.
	ExceptPort uint16
	// Limited gives each process at most half of the machine's memory, files of 1 GiB and 4096
	// descriptors, and makes it the OOM killer's first choice. The memory bound is at least 4 GiB,
	// because numerical libraries reserve much more than they use.
	Limited bool
}

// System returns the system's programs and libraries, and the other files that a process needs to
// start.
func System() []string {
	return []string{
		"/usr", "/bin", "/lib", "/lib32", "/lib64", "/etc/ld.so.cache", "/etc/localtime", "/dev/zero", "/dev/urandom",
		"/dev/random",
	}
}
