package guard

// Echo is the failure echo: a countdown that keeps the kernel's failure input set for some ticks
// after an anomaly.
type Echo struct {
	Left uint64 `json:"left"`
}

// EchoResult is the result of Echo.Judge.
type EchoResult struct {
	// On reports whether the echo is on at this tick. The daemon then buys nothing and sells what
	// it holds.
	On bool
	// Left is the number of ticks for which an earlier anomaly keeps the echo on, including this
	// one.
	Left uint64
}

// Judge reports whether the echo is on. anomalies is the number detected so far in this tick.
func (e Echo) Judge(anomalies int) EchoResult {
	return EchoResult{On: e.Left > 0 || anomalies > 0, Left: e.Left}
}

// Next returns the echo after a tick. An anomaly keeps it on for hold more ticks.
func (e Echo) Next(anomalies int, hold uint64) Echo {
	switch {
	case anomalies > 0:
		return Echo{hold}
	case e.Left > 0:
		return Echo{e.Left - 1}
	}
	return e
}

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
