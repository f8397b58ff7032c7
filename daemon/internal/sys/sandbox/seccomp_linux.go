//go:build amd64 || arm64

package sandbox

import (
	"math"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Offsets in struct seccomp_data. Of an argument, the filter reads the low 32 bits.
const (
	callOffset = 0
	archOffset = 4
	argsOffset = 16
)

// deniedCalls are the system calls that bypass Landlock, whatever their arguments are.
var deniedCalls = []uint32{
	unix.SYS_PTRACE, unix.SYS_PROCESS_VM_READV, unix.SYS_PROCESS_VM_WRITEV, unix.SYS_PIDFD_GETFD,
	unix.SYS_PERF_EVENT_OPEN, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_SETXATTR,
	unix.SYS_LSETXATTR, unix.SYS_SETXATTRAT, unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR, unix.SYS_REMOVEXATTRAT,
	// The next four change a file's metadata even through a read-only descriptor.
	unix.SYS_FCHMOD, unix.SYS_FCHOWN, unix.SYS_FSETXATTR, unix.SYS_FREMOVEXATTR,
	unix.SYS_SETPRIORITY, unix.SYS_SCHED_SETSCHEDULER, unix.SYS_SCHED_SETPARAM, unix.SYS_SCHED_SETATTR,
	unix.SYS_IOPRIO_SET, unix.SYS_KEYCTL, unix.SYS_ADD_KEY, unix.SYS_REQUEST_KEY,
	unix.SYS_OPEN_BY_HANDLE_AT,
	unix.SYS_IO_URING_SETUP, // its operations bypass this filter
}

// filter is a part of a seccomp program. A call that it does not deny goes on to the next part.
type filter = []unix.SockFilter

func load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

// equal jumps over yes instructions if the loaded word equals value, and over no instructions if
// not.
func equal(value uint32, yes, no int) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: value, Jt: uint8(yes), Jf: uint8(no)}
}

func fail(errno unix.Errno) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(errno)}
}

// onCall runs body only for that call.
func onCall(call uint32, body ...unix.SockFilter) filter {
	return append(filter{load(callOffset), equal(call, 0, len(body))}, body...)
}

// deny denies calls whatever their arguments are.
func deny(calls ...uint32) (f filter) {
	for _, call := range calls {
		f = append(f, onCall(call, fail(unix.EPERM))...)
	}
	return f
}

// denyBits denies a call if the bits of mask in an argument equal value.
func denyBits(call, arg, mask, value uint32) filter {
	and := unix.SockFilter{Code: unix.BPF_ALU | unix.BPF_AND | unix.BPF_K, K: mask}
	return onCall(call, load(argsOffset+8*arg), and, equal(value, 0, 1), fail(unix.EPERM))
}

func denyValue(call, arg, value uint32) filter { return denyBits(call, arg, math.MaxUint32, value) }

func denyFlag(call, arg, flag uint32) filter { return denyBits(call, arg, flag, flag) }

// allowOnly denies a call unless its first argument is one of values.
func allowOnly(call uint32, values ...uint32) filter {
	body := filter{load(argsOffset)}
	for i, value := range values {
		body = append(body, equal(value, len(values)-i, 0))
	}
	return onCall(call, append(body, fail(unix.EPERM))...)
}

// abiFilter denies the calls of other ABIs, which have other numbers.
func abiFilter() filter {
	const x32 = 1 << 30
	return filter{
		load(archOffset), equal(auditArch, 1, 0), fail(unix.EPERM),
		load(callOffset), {Code: unix.BPF_JMP | unix.BPF_JGE | unix.BPF_K, K: x32, Jf: 1}, fail(unix.EPERM),
	}
}

// fileFilter denies the ways to change a file without opening it for writing.
func fileFilter(version int) filter {
	// Seccomp cannot read the flags of openat2. Return ENOSYS, so that callers fall back to openat.
	f := onCall(unix.SYS_OPENAT2, fail(unix.ENOSYS))
	for call, flags := range openCalls {
		f = slices.Concat(f,
			// Access mode 3 requests neither read nor write, so Landlock allows it for every file.
			// Yet it could truncate the ledger, or make the daemon's terminal send signals.
			denyFlag(call, flags, unix.O_ACCMODE),
			denyBits(call, flags, unix.O_ACCMODE|unix.O_TRUNC, unix.O_RDONLY|unix.O_TRUNC),
		)
	}
	if version < sinceTruncate {
		f = append(f, deny(unix.SYS_TRUNCATE)...)
	}
	return f
}

// socketFilter denies Unix sockets, and the ways around Landlock's TCP rules.
func socketFilter(r Rules, version int) filter {
	f := slices.Concat(
		// The user's service manager and Docker start any program for whoever reaches their sockets.
		denyValue(unix.SYS_SOCKET, 0, unix.AF_UNIX),
		// These protocols fall back to TCP, and Landlock's TCP rules do not apply to them.
		denyValue(unix.SYS_SOCKET, 2, unix.IPPROTO_MPTCP),
		denyValue(unix.SYS_SOCKET, 2, unix.IPPROTO_SMC),
		denyValue(unix.SYS_SOCKET, 0, unix.AF_SMC),
		// One end of a datagram pair can send to any socket's path. SOCK_RAW has the same bit.
		denyFlag(unix.SYS_SOCKETPAIR, 1, unix.SOCK_DGRAM),
		// A pair of another family, such as TIPC, can reach other machines.
		allowOnly(unix.SYS_SOCKETPAIR, unix.AF_UNIX),
		// TCP Fast Open connects without the call that Landlock checks.
		denyFlag(unix.SYS_SENDTO, 3, unix.MSG_FASTOPEN),
		denyFlag(unix.SYS_SENDMSG, 2, unix.MSG_FASTOPEN),
		denyFlag(unix.SYS_SENDMMSG, 3, unix.MSG_FASTOPEN),
	)
	if !r.Network {
		f = append(f, deny(unix.SYS_SOCKET)...) // Landlock covers only TCP
	}
	if r.ExceptPort != 0 && version < sincePorts {
		// Otherwise the program could serve a fake page on the dashboard's port, and steal the
		// token from the user's browser.
		f = append(f, deny(unix.SYS_LISTEN)...)
	}
	return f
}

// signalFilter restricts signals on kernels whose Landlock cannot. Seccomp cannot tell a child's
// PID from the ID of a daemon thread. So the only targets allowed are the calling process, which
// becomes the sandboxed program, its process group, and the sender's group.
func signalFilter(version int) filter {
	if version >= sinceSignals {
		return nil
	}
	const fioSetOwn = 0x8901 // FIOSETOWN
	self := uint32(unix.Getpid())
	return slices.Concat(
		allowOnly(unix.SYS_KILL, self, -self, 0),
		allowOnly(unix.SYS_TKILL, self),
		allowOnly(unix.SYS_TGKILL, self),
		allowOnly(unix.SYS_RT_SIGQUEUEINFO, self),
		allowOnly(unix.SYS_RT_TGSIGQUEUEINFO, self),
		deny(unix.SYS_PIDFD_SEND_SIGNAL),
		// Keep children in the session, so that its ID (self) stays in use. Otherwise a daemon
		// thread could get that ID, and they could signal it.
		deny(unix.SYS_SETSID),
		// Setting a descriptor's owner would let the program send SIGIO to any process.
		denyValue(unix.SYS_FCNTL, 1, unix.F_SETOWN),
		denyValue(unix.SYS_FCNTL, 1, unix.F_SETOWN_EX),
		denyValue(unix.SYS_IOCTL, 1, fioSetOwn),
		denyValue(unix.SYS_IOCTL, 1, unix.SIOCSPGRP),
	)
}

// filterCalls installs the seccomp filter for a version of Landlock on the calling thread.
func filterCalls(r Rules, version int) error {
	program := slices.Concat(
		abiFilter(),
		deny(deniedCalls...),
		deny(legacyCalls...),
		fileFilter(version),
		socketFilter(r, version),
		signalFilter(version),
		// A process may change only its own limits and CPUs, which it names as process 0.
		allowOnly(unix.SYS_PRLIMIT64, 0),
		allowOnly(unix.SYS_SCHED_SETAFFINITY, 0),
		filter{{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}},
	)
	header := unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
		uintptr(unsafe.Pointer(&header)))
	if errno != 0 {
		return errno
	}
	return nil
}
