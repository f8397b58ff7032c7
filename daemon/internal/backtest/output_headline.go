package backtest

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Stopped describes a limit that blocks all buys until the user lifts it. MS is when it was
// reached, in Unix milliseconds.
type Stopped struct {
	// By is MaxTotalLoss, MaxDrawdown, or Quarantined for any other quarantine with a manual release.
	By reason.Code `json:"by"`
	MS int64       `json:"ms"`
}

var stopNames = map[reason.Code]string{
	reason.MaxTotalLoss: "the total loss limit", reason.MaxDrawdown: "the drawdown limit",
	reason.Quarantined: "a quarantine",
}

// stoppedAfter returns what has stopped the agent after a tick, or nil. was is the result for the tick
// before.
func stoppedAfter(was *Stopped, ms int64, f *core.Facts, s *core.State) *Stopped {
	var by reason.Code
	switch q := &s.Quarantine; {
	case q.Active && q.Manual && q.RiskHalted:
		by = reason.MaxDrawdown
	case q.Active && q.Manual:
		by = reason.Quarantined
	case s.Holds(), f.Fresh.OK && f.Risk.NoEntry == "":
		return nil
	case f.Risk.NoEntry == reason.MaxTotalLoss:
		by = reason.MaxTotalLoss
	default: // another block, or the lack of a price, hides whether it still applies
		return was
	}
	if was != nil && was.By == by {
		return was
	}
	return &Stopped{By: by, MS: ms}
}

func (s *Stopped) date() string {
	if s == nil {
		return "-"
	}
	return time.UnixMilli(s.MS).UTC().Format("2 Jan 2006")
}

// headline returns the result and the fees in a sentence. If a limit ended the run, another says when.
func (s *Summary) headline() string {
	result := outcome(s.PnL.Net, s.money) + " (" + change(s.Statistics.Return) + "), after " +
		s.money(s.PnL.Fees) + " in fees"
	return explain.Sentences(result, s.describeStop())
}

// outcome returns a clause such as "lost 230 USD".
func outcome(net fixed.Value, money func(fixed.Value) string) string {
	if net < 0 {
		return "lost " + money(-net)
	}
	return "made " + money(net)
}

func (s *Summary) describeStop() string {
	markets := s.Markets
	if markets == nil {
		markets = []Market{{Summary: s}}
	}
	var last *Market
	stopped := 0
	for i := range markets {
		if own := markets[i].Stopped; own != nil {
			stopped++
			if last == nil || own.MS > last.Stopped.MS {
				last = &markets[i]
			}
		}
	}
	if last == nil {
		return ""
	}
	limit := stopNames[last.Stopped.By]
	switch date := last.Stopped.date(); {
	case len(markets) == 1:
		return limit + " stopped the agent on " + date
	case stopped == 1:
		return limit + " stopped " + last.Name + " on " + date
	case stopped == len(markets):
		return limit + " stopped the last market on " + date
	default:
		return fmt.Sprintf("limits stopped %d of %d markets, the last on %s", stopped, len(markets), date)
	}
}
