package lease

import "golang.org/x/sys/unix"

// bootClockID is mach_continuous_time. Unlike the Linux clock of the same name, it advances while
// the system sleeps: see clock_gettime(3).
const bootClockID = unix.CLOCK_MONOTONIC_RAW
