package watch

// Outage is the stopwatch for readings without a quorum. It stands still while the machine sleeps.
type Outage struct {
	// LongestGap is the longest time between two readings that counts toward an outage. A longer
	// gap means that the daemon was suspended.
	LongestGap Time
	// Lasted is how long there has been no quorum. It is 0 if the last reading had one, and at
	// least a millisecond otherwise. After a restart, the caller restores it from the ledger.
	Lasted Time

	read bool // read is true once this process has had a reading.
	last Time // last is when the latest reading began.
}

// Note updates Lasted for a reading that began at now.
func (o *Outage) Note(now Time, hasQuorum bool) {
	switch gap := now - o.last; {
	case hasQuorum:
		o.Lasted = 0
	case o.Lasted == 0:
		o.Lasted = millisecond
	case o.read && gap <= o.LongestGap:
		o.Lasted += gap
	}
	o.read = true
	o.last = now
}

// Restart makes an outage in progress begin again at now.
func (o *Outage) Restart(now Time) {
	o.Lasted = min(o.Lasted, millisecond)
	o.last = now
}

// MS returns Lasted in milliseconds.
func (o *Outage) MS() int64 { return int64(o.Lasted / millisecond) }

// Reaches returns when the outage will have lasted ms milliseconds, or Never if there is none.
func (o *Outage) Reaches(ms int64) Time {
	if o.Lasted == 0 {
		return Never
	}
	return o.last + Time(ms)*millisecond - o.Lasted
}
