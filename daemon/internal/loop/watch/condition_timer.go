package watch

// Timer measures for how long consecutive readings have shown a condition, such as an outage of the
// prices. It stands still while the machine sleeps.
type Timer struct {
	// LongestGap is the longest time between two readings that counts. A longer gap means that the
	// daemon was suspended.
	LongestGap Time
	// Lasted is how long the condition has held. It is 0 if the last reading did not show it, and at
	// least a millisecond otherwise. After a restart, the caller may restore it from the ledger.
	Lasted Time

	read bool // read is true once this process has had a reading.
	last Time // last is when the latest reading began.
}

// Note updates Lasted for a reading that began at now. holds is true if it shows the condition.
func (t *Timer) Note(now Time, holds bool) {
	switch gap := now - t.last; {
	case !holds:
		t.Lasted = 0
	case t.Lasted == 0:
		t.Lasted = millisecond
	case t.read && gap <= t.LongestGap:
		t.Lasted += gap
	}
	t.read = true
	t.last = now
}

// Restart makes a condition that holds begin again at now.
func (t *Timer) Restart(now Time) {
	t.Lasted = min(t.Lasted, millisecond)
	t.last = now
}

// MS returns Lasted in milliseconds.
func (t *Timer) MS() int64 { return int64(t.Lasted / millisecond) }

// Reaches returns when the condition will have lasted ms milliseconds, or Never if it does not hold.
func (t *Timer) Reaches(ms int64) Time {
	if t.Lasted == 0 {
		return Never
	}
	return t.last + Time(ms)*millisecond - t.Lasted
}
