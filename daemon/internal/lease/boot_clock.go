package lease

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// Boottime returns the time since the machine booted, including suspends. Go's monotonic clock
// stops during a suspend, so with it a resumed process would keep trading on a Lease that expired
// while the machine slept.
func Boottime() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(bootClockID, &ts); err != nil {
		// Available since Linux 2.6.39 and macOS 10.12. No deadline can be enforced without it.
		panic(fmt.Sprintf("lease: clock_gettime(%d): %v", bootClockID, err))
	}
	return time.Duration(ts.Nano())
}
