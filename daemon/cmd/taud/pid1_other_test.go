//go:build !linux

package main

import "syscall"

// asPID1 starts an ordinary process, because only Linux has PID namespaces.
func asPID1() *syscall.SysProcAttr { return nil }
