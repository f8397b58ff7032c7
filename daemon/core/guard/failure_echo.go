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
