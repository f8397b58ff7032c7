package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// dockerCapabilities are those that docker run grants by default.
var dockerCapabilities = []uintptr{
	unix.CAP_AUDIT_WRITE, unix.CAP_CHOWN, unix.CAP_DAC_OVERRIDE, unix.CAP_FOWNER, unix.CAP_FSETID, unix.CAP_KILL,
	unix.CAP_MKNOD, unix.CAP_NET_BIND_SERVICE, unix.CAP_NET_RAW, unix.CAP_SETFCAP, unix.CAP_SETGID,
	unix.CAP_SETPCAP, unix.CAP_SETUID, unix.CAP_SYS_CHROOT,
}

// failingCalls has the error of each system call that must fail.
var failingCalls = map[uint32]unix.Errno{
	unix.SYS_UNSHARE:                 unix.EPERM,
	unix.SYS_LANDLOCK_CREATE_RULESET: unix.ENOSYS,
	unix.SYS_LANDLOCK_ADD_RULE:       unix.ENOSYS,
	unix.SYS_LANDLOCK_RESTRICT_SELF:  unix.ENOSYS,
}

const deadProxy = "http://127.0.0.1:9"

func main() { log.Fatal("limited: ", run(os.Args[1:])) }

// run replaces this process, so it returns only if it fails.
func run(command []string) error {
	if len(command) == 0 {
		return errors.New("expected a program and its arguments")
	}
	program, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	runtime.LockOSThread() // Capabilities and filters belong to a thread.
	if err := errors.Join(dropCapabilities(), filterCalls()); err != nil {
		return err
	}
	return unix.Exec(program, command, withDeadProxy(os.Environ()))
}

// dropCapabilities limits the capabilities that root gets with its next program.
func dropCapabilities() error {
	if os.Geteuid() != 0 {
		return nil
	}
	for capability := range uintptr(unix.CAP_LAST_CAP + 1) {
		held, _ := unix.PrctlRetInt(unix.PR_CAPBSET_READ, capability, 0, 0, 0) // An older kernel has fewer.
		if held != 1 || slices.Contains(dockerCapabilities, capability) {
			continue
		}
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, capability, 0, 0, 0); err != nil {
			return fmt.Errorf("drop capability %d: %w", capability, err)
		}
	}
	return nil
}

// filterCalls installs a seccomp filter for failingCalls.
func filterCalls() error {
	program := []unix.SockFilter{{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}} // loads the call's number
	for call, errno := range failingCalls {
		program = append(program,
			unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: call, Jf: 1},
			unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(errno)})
	}
	program = append(program, unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW})
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("set no_new_privs: %w", err)
	}
	header := unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
		uintptr(unsafe.Pointer(&header)))
	if errno != 0 {
		return fmt.Errorf("install the seccomp filter: %w", errno)
	}
	return nil
}

// withDeadProxy replaces the proxy variables of an environment, and leaves no exception for loopback.
func withDeadProxy(env []string) []string {
	env = slices.DeleteFunc(env, func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		return strings.HasSuffix(strings.ToLower(name), "_proxy")
	})
	for _, name := range []string{"http_proxy", "https_proxy", "all_proxy"} {
		env = append(env, name+"="+deadProxy, strings.ToUpper(name)+"="+deadProxy)
	}
	return env
}
