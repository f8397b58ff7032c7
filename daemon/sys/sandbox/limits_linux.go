//go:build amd64 || arm64

package sandbox

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Limit bounds the resources of a process and of those that it starts later, and makes them the
// OOM killer's first choice. A confined process cannot undo that. Do not call it under Confine.
//
// Each process may have half of the machine's memory, files of 1 GiB and 4096 descriptors. The
// memory bound is at least 4 GiB, because numerical libraries reserve much more than they use.
func Limit(pid int) error {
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
		// This counts all of the user's threads. The daemon, which crashes if it cannot start one,
		// keeps the other half.
		unix.RLIMIT_NPROC: processes.Cur / 2,
	} {
		var limit unix.Rlimit
		err := unix.Prlimit(pid, resource, nil, &limit)
		if err == nil {
			err = unix.Prlimit(pid, resource, &unix.Rlimit{Cur: min(limit.Cur, most), Max: min(limit.Max, most)}, nil)
		}
		if err != nil {
			return fmt.Errorf("setting resource limit %d: %w", resource, err)
		}
	}
	return os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", pid), []byte("1000"), 0o600)
}
