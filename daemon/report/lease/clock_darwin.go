package lease

import "golang.org/x/sys/unix"

// bootClock is mach_continuous_time. Unlike the Linux clock of the same name, it advances while the
// system sleeps: see clock_gettime(3).
const bootClock = unix.CLOCK_MONOTONIC_RAW
