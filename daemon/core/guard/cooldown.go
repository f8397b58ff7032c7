package guard

// Cooldown counts the ticks after a sell in which no buy is allowed.
type Cooldown struct {
	Left uint64 `json:"left"`
}

// CooldownResult is the result of Cooldown.Judge.
type CooldownResult struct {
	// OK reports whether a buy is allowed.
	OK bool
	// Left is the number of cooldown ticks remaining, including this one.
	Left uint64
}

// Judge reports whether a buy is allowed.
func (c Cooldown) Judge() CooldownResult {
	if c.Left > 0 {
		return CooldownResult{Left: c.Left}
	}
	return CooldownResult{OK: true}
}

// Next returns the cooldown after a tick. It starts again at ticks if the kernel sold.
func (c Cooldown) Next(sold bool, ticks uint64) Cooldown {
	switch {
	case sold:
		return Cooldown{ticks}
	case c.Left > 0:
		return Cooldown{c.Left - 1}
	}
	return c
}
