package lease

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// Boottime returns the time since the machine's start, suspends included. Go's own monotonic clock
// stops in a suspend. With that clock, a resumed process would act although its Lease ran out while
// the machine slept.
func Boottime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(bootClockID, &ts); err != nil {
		// Linux 2.6.39 and macOS 10.12 have it. Without it no deadline can be kept.
		panic(fmt.Sprintf("lease: clock_gettime(%d): %v", bootClockID, err))
	}
	return time.Duration(ts.Nano())
}
