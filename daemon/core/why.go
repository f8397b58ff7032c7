package core

import (
	"fmt"
	"slices"
	"strings"
)

// Why explains the tick in one sentence: the signal, and either the order or the reason for none.
// It uses only the tick's record.
func (t *Tick) Why() string {
	return fmt.Sprintf("tick %d: %s; %s", t.Tick, t.describeTarget(), t.result())
}

// describeTarget describes the target of the strategy or the built-in signal.
func (t *Tick) describeTarget() string {
	got, pushed := t.Obs.Proposal, t.Obs.Pushed
	if i := slices.IndexFunc(pushed, func(p Proposal) bool { return p.ID == t.Facts.Counted }); i >= 0 {
		got = &pushed[i]
	}
	switch {
	case t.Facts.Want == "":
		return t.describeSignal()
	case got == nil && len(pushed) > 0:
		return "the strategy pushed nothing new"
	case got == nil:
		return "the strategy was not asked"
	case got.Missing != "":
		return "there was no proposal: " + got.Missing
	}
	said := "the strategy wanted " + string(got.Want)
	if got.Want == Keep {
		said = "the strategy had no wish"
	}
	if got.Why != "" {
		said += " (" + got.Why + ")"
	}
	if n := len(pushed); n > 1 {
		said += fmt.Sprintf(" in the one of %d proposals that counts", n)
	}
	return said
}

func (t *Tick) describeSignal() string {
	m := &t.Facts.Market
	switch {
	case !t.Facts.Fresh.OK:
		return "the signal had no fresh price"
	case t.Position > 0 && m.AboveTarget:
		return "the signal saw its target"
	case t.Position > 0:
		return "the signal waited for its target"
	case !m.Warm:
		return "the signal had seen too few prices"
	case m.BelowBand && m.TrendUp && m.VolumeHigh:
		return "the signal wanted to buy"
	}
	var missing []string
	for _, b := range []struct {
		ok  bool
		why string
	}{{m.BelowBand, "the price was not low"}, {m.TrendUp, "the trend was not up"}, {m.VolumeHigh, "the volume was not high"}} {
		if !b.ok {
			missing = append(missing, b.why)
		}
	}
	return "the signal did not want to buy, because " + strings.Join(missing, " and ")
}

// result describes the tick's order, or why there was none.
func (t *Tick) result() string {
	switch a := t.Act; {
	case a != nil && a.Side == Buy:
		return fmt.Sprintf("it ordered to buy %s for at most %s", a.Qty, a.Limit)
	case a != nil && a.Side == Sell:
		return fmt.Sprintf("it ordered to sell %s for at least %s: %s", a.Qty, a.Limit, t.withCause(a.Reason))
	case a != nil:
		return fmt.Sprintf("it ordered to burn %s", a.Qty)
	case t.Cancel != "":
		return "it cancelled a live order first: " + t.Exit
	case t.Exit != "":
		return fmt.Sprintf("the position of %s is to be sold (%s), but %s", t.Position, t.Exit, strings.TrimPrefix(t.Denied, "sell: "))
	case t.Position > 0:
		return fmt.Sprintf("the position of %s is held", t.Position)
	}
	if why := t.blocked(); why != "" {
		return "nothing was bought: " + why
	}
	return "nothing is held"
}

// withCause extends a failure echo exit reason with the anomaly that caused it, if the record has
// it.
func (t *Tick) withCause(reason string) string {
	switch {
	case reason != failureEcho:
		return reason
	case len(t.Anomalies) > 0:
		return fmt.Sprintf("%s of %s (%s)", reason, t.Anomalies[0].Code, t.Anomalies[0].Detail)
	case t.Quarantine.Active:
		return fmt.Sprintf("%s of %s", reason, t.Quarantine.Reason)
	}
	return reason
}

// blocked returns what prevented a buy. Without a buy signal, it reports only long-lasting
// obstacles, such as a breached limit.
func (t *Tick) blocked() string {
	f := t.Facts
	if t.NoVerdict != "" {
		return "no verdict: " + t.NoVerdict
	}
	if t.Obs.Closed != "" {
		return t.Obs.Closed
	}
	wanted := f.Want == Long || f.Want == "" && f.Market.BelowBand && f.Market.TrendUp && f.Market.VolumeHigh
	if !wanted && f.WantWhy != "" {
		return f.WantWhy
	}
	if !wanted && f.Fresh.OK && !t.Quarantine.Active && f.Affordable && f.Risk.OK && !t.Obs.Flatten {
		return ""
	}
	if why := f.entryBlocked(t.Obs, t.Quarantine); why != "" {
		return why
	}
	if t.Denied != "" {
		return strings.TrimPrefix(t.Denied, "buy: ")
	}
	return "the kernel did not buy"
}

// Ticks returns a number of ticks in words, such as "1 tick" or "5 ticks".
func Ticks(n uint64) string {
	if n == 1 {
		return "1 tick"
	}
	return fmt.Sprintf("%d ticks", n)
}
