//go:build amd64 || arm64

package sandbox

import (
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

// deniedCalls reach past Landlock whatever their arguments are.
var deniedCalls = []uint32{
	unix.SYS_PTRACE, unix.SYS_PROCESS_VM_READV, unix.SYS_PROCESS_VM_WRITEV, unix.SYS_PIDFD_GETFD,
	unix.SYS_PERF_EVENT_OPEN, unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_SETXATTR,
	unix.SYS_LSETXATTR, unix.SYS_SETXATTRAT, unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR, unix.SYS_REMOVEXATTRAT,
	// A read-only descriptor is enough for these.
	unix.SYS_FCHMOD, unix.SYS_FCHOWN, unix.SYS_FSETXATTR, unix.SYS_FREMOVEXATTR,
	unix.SYS_SETPRIORITY, unix.SYS_SCHED_SETSCHEDULER, unix.SYS_SCHED_SETPARAM, unix.SYS_SCHED_SETATTR,
	unix.SYS_IOPRIO_SET, unix.SYS_KEYCTL, unix.SYS_ADD_KEY, unix.SYS_REQUEST_KEY,
	unix.SYS_IO_URING_SETUP, // its operations bypass this filter
}

// filterCalls installs the seccomp filter on the calling thread.
func filterCalls(landlock int, network bool) error {
	load := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	// equal skips yes instructions if the loaded word is value, and otherwise no.
	equal := func(value uint32, yes, no uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: value, Jt: yes, Jf: no}
	}
	deny := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)}
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}

	const x32 = 1 << 30 // this ABI, like another architecture's, numbers its calls differently
	program := []unix.SockFilter{
		load(archOffset), equal(auditArch, 1, 0), deny,
		load(callOffset), {Code: unix.BPF_JMP | unix.BPF_JGE | unix.BPF_K, K: x32, Jf: 1}, deny,
	}
	denied := slices.Concat(deniedCalls, legacyCalls)
	if landlock < 3 {
		denied = append(denied, unix.SYS_TRUNCATE)
	}
	if !network {
		// Landlock covers only TCP, and only since Linux 6.7.
		denied = append(denied, unix.SYS_SOCKET)
	}
	for _, call := range denied {
		program = append(program, equal(call, 0, 1), deny)
	}
	for _, rule := range []struct{ call, arg, value uint32 }{
		// The user's service manager and Docker start any program for whoever reaches their sockets.
		{unix.SYS_SOCKET, 0, unix.AF_UNIX},
		// These protocols fall back to TCP, and Landlock's TCP rules do not apply to them.
		{unix.SYS_SOCKET, 2, unix.IPPROTO_MPTCP}, {unix.SYS_SOCKET, 2, unix.IPPROTO_SMC},
		{unix.SYS_SOCKET, 0, unix.AF_SMC},
	} {
		program = append(program, load(callOffset), equal(rule.call, 0, 3), load(argsOffset+8*rule.arg),
			equal(rule.value, 0, 1), deny)
	}
	for _, rule := range []struct{ call, arg, bit uint32 }{
		// One end of a datagram pair can send to any socket's path.
		// SOCK_RAW has the same bit and effect.
		{unix.SYS_SOCKETPAIR, 1, unix.SOCK_DGRAM},
		// TCP Fast Open connects without the call that Landlock checks.
		{unix.SYS_SENDTO, 3, unix.MSG_FASTOPEN}, {unix.SYS_SENDMSG, 2, unix.MSG_FASTOPEN},
		{unix.SYS_SENDMMSG, 3, unix.MSG_FASTOPEN},
	} {
		set := unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: rule.bit, Jf: 1}
		program = append(program, load(callOffset), equal(rule.call, 0, 3), load(argsOffset+8*rule.arg), set, deny)
	}
	// A pair of another family, such as TIPC, can reach other machines.
	program = append(program,
		load(callOffset), equal(unix.SYS_SOCKETPAIR, 0, 3), load(argsOffset), equal(unix.AF_UNIX, 1, 0), deny)
	// A process may change only its own limits and CPUs, which it names as process 0.
	for _, call := range []uint32{unix.SYS_PRLIMIT64, unix.SYS_SCHED_SETAFFINITY} {
		program = append(program, load(callOffset), equal(call, 0, 3), load(argsOffset), equal(0, 1, 0), deny)
	}
	program = append(program, allow)
	filter := unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
		uintptr(unsafe.Pointer(&filter)))
	if errno != 0 {
		return errno
	}
	return nil
}
