package tauprocess

import (
	"cmp"
	"fmt"
	"os"
)

// ticksPerSample is how often a process's memory is read. The first sample is the baseline, so
// warm-up does not count as growth.
const ticksPerSample = 16

// memoryWatch samples the resident memory of a process, in bytes.
type memoryWatch struct {
	ticks         int
	first, latest int64
}

func (m *memoryWatch) tick(pid int) {
	m.ticks++
	if m.ticks%ticksPerSample != 0 {
		return
	}
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid)) // If it has died, its next tick fails.
	var size, resident int64                                   // in pages: see proc_pid_statm(5)
	if _, err := fmt.Sscan(string(text), &size, &resident); err == nil {
		m.latest = resident * int64(os.Getpagesize())
		m.first = cmp.Or(m.first, m.latest)
	}
}
