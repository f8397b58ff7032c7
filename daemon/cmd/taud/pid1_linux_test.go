package main

import "syscall"

// asPID1 starts a process in a new PID namespace, as a container runtime does.
func asPID1() *syscall.SysProcAttr { return &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID} }
