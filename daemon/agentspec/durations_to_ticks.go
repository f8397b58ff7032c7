package agentspec

import (
	"encoding/json"
	"math"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/span"
)

// MostHoldingTicks is the CRD's maximum of risk.maxPositionTicks.
const MostHoldingTicks = 1_000_000

const (
	// mostCooldownTicks is the CRD's maximum of risk.cooldownTicks.
	mostCooldownTicks    = 1023
	defaultCooldownTicks = 8
)

// NoHoldingLimit is the holding time, in ticks, of a user's strategy if the manifest sets none. No
// manifest can set so many ticks, and they take over three years at the shortest interval.
const NoHoldingLimit = math.MaxInt32

// HoldingLimit is the number of ticks after which a position is sold, or NoHoldingLimit.
type HoldingLimit int32

// String returns the number of ticks, or the words "no limit".
func (l HoldingLimit) String() string {
	if l == NoHoldingLimit {
		return "no limit"
	}
	return strconv.Itoa(int(l))
}

// MarshalJSON returns the number of ticks, or the words "no limit". It never fails.
func (l HoldingLimit) MarshalJSON() ([]byte, error) {
	if l == NoHoldingLimit {
		return json.Marshal(l.String())
	}
	return json.Marshal(int32(l))
}

// Spans are the limits that a spec gives as durations. One that it omits, or gives in ticks, is "".
type Spans struct {
	MaxHoldingTime, Cooldown v1alpha1.Span
}

// SpansOf returns the durations of a spec. The result of [ForDaemon] has none.
func SpansOf(s *v1alpha1.TauDaemonSpec) Spans {
	return Spans{MaxHoldingTime: s.Risk.MaxHoldingTime, Cooldown: s.Risk.Cooldown}
}

// Ticks returns a duration in ticks of that interval, or fallback if the duration is "". It rounds
// up, so that no limit ends early. The result is meaningful only if [Spans.Check] finds no problem.
func Ticks(d v1alpha1.Span, interval time.Duration, fallback int32) int32 {
	if d == "" {
		return fallback
	}
	ms, _ := span.Parse(string(d))
	return int32(min(divideUp(ms, max(interval.Milliseconds(), 1)), MostHoldingTicks))
}

func divideUp(a, b int64) int64 { return (a + b - 1) / b }

// Check returns a problem for each duration that is malformed, or too long to count in ticks of that
// interval.
func (s Spans) Check(interval time.Duration) (p Problems) {
	const holding = "spec.risk.maxHoldingTime"
	if ms, ok := span.Parse(string(s.MaxHoldingTime)); ok && ms == 0 {
		p.Add(holding, "must be above 0, got %s", s.MaxHoldingTime)
	}
	p.checkSpan(holding, s.MaxHoldingTime, interval, MostHoldingTicks, "lengthen tick.interval")
	p.checkSpan("spec.risk.cooldown", s.Cooldown, interval, mostCooldownTicks,
		"replace it with an entry in risk.rules: {name: pause, when: sold, for: "+string(s.Cooldown)+"}")
	return p
}

func (p *Problems) checkSpan(path string, d v1alpha1.Span, interval time.Duration, most int64, remedy string) {
	switch ms, ok := span.Parse(string(d)); {
	case d == "" || interval < time.Millisecond: // such an interval has its own problem
	case !ok:
		p.Add(path, "must be a duration of at most 292 years, such as 90m, 72h or 3d, got %q", d)
	case ms > most*interval.Milliseconds():
		p.Add(path, "must be at most %d ticks, but %s is %d ticks of %s; write %s or less, or %s",
			most, d, divideUp(ms, interval.Milliseconds()), text(interval),
			text(time.Duration(most)*interval.Truncate(time.Millisecond)), remedy)
	}
}

// checkSpans checks the durations, and that no limit is also given in ticks.
func (p *Problems) checkSpans(s *v1alpha1.TauDaemonSpec) {
	if s.Risk.MaxHoldingTime != "" && s.Risk.MaxPositionTicks != nil {
		p.Add("spec.risk.maxHoldingTime", "must not be set together with risk.maxPositionTicks; remove one of them")
	}
	if s.Risk.Cooldown != "" && s.Risk.CooldownTicks != nil {
		p.Add("spec.risk.cooldown", "must not be set together with risk.cooldownTicks; remove one of them")
	}
	*p = append(*p, SpansOf(s).Check(s.Tick.Interval.Value())...)
}
