//go:build amd64 || arm64

package sandbox

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// limit applies Rules.Limited to this process and to those that it starts. A confined process cannot
// raise the limits again.
func limit() error {
	var machine unix.Sysinfo_t
	if err := unix.Sysinfo(&machine); err != nil {
		return fmt.Errorf("reading the machine's memory size: %w", err)
	}
	var processes unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NPROC, &processes); err != nil {
		return fmt.Errorf("reading the process limit: %w", err)
	}
	for resource, most := range map[int]uint64{
		unix.RLIMIT_DATA:   max(machine.Totalram*uint64(machine.Unit)/2, 4<<30),
		unix.RLIMIT_FSIZE:  1 << 30,
		unix.RLIMIT_NOFILE: 4096,
		unix.RLIMIT_CORE:   0,
		// RLIMIT_NPROC counts all of the user's threads. Leave half for the daemon, which crashes
		// if it can't start a thread.
		unix.RLIMIT_NPROC: processes.Cur / 2,
	} {
		var old unix.Rlimit
		err := unix.Getrlimit(resource, &old)
		if err == nil {
			err = unix.Setrlimit(resource, &unix.Rlimit{Cur: min(old.Cur, most), Max: min(old.Max, most)})
		}
		if err != nil {
			return fmt.Errorf("setting resource limit %d: %w", resource, err)
		}
	}
	return os.WriteFile("/proc/self/oom_score_adj", []byte("1000"), 0o600)
}
