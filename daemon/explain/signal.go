package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// DeniedAtOnce begins the ID of the keep with which the MCP server records a long that it has denied itself.
const DeniedAtOnce = "denied-at-once-"

func deniedAtOnce(p *core.Proposal) bool {
	return p != nil && p.Want == core.Keep && strings.HasPrefix(p.ID, DeniedAtOnce)
}

// WantsBuy reports whether the strategy or the built-in signal asked for a buy at this tick. A long
// that the MCP server has denied counts too, as long as the tick still shows what blocks it.
func WantsBuy(t *core.Tick) bool {
	f := t.Facts
	if f.Want == "" {
		return f.WantsEntry()
	}
	return f.Want == core.Long || deniedAtOnce(t.Signal()) && t.Blocked != ""
}

// describeTarget describes the target of the strategy or the built-in signal.
func (u Units) describeTarget(t *core.Tick) (code, text string) {
	got := t.Signal()
	pushed := t.Obs.Pushed
	switch {
	case t.Facts.Want == "":
		return describeSignal(t)
	case t.Facts.Long.Live() && t.Facts.Want == core.Long:
		got = &t.Facts.Long.Proposal
	case got == nil && len(pushed) > 0:
		return "nothingNew", "the strategy pushed nothing new"
	case t.Obs.Unlock:
		return "unlock", "the strategy was not queried at this extra tick after a sell"
	case got == nil:
		return "notQueried", "the strategy was not queried"
	case got.Missing == core.NothingPushed:
		return noProposal, "waiting for a proposal"
	case got.Missing != "":
		return "missing", WithDetail("there was no proposal", got.Missing)
	}
	code = string(got.Want) + "/" + withoutNumbers(got.Why)
	text = describeWant(got, t)
	if deniedAtOnce(got) {
		text = "the strategy asked to buy while buying was blocked, and was denied at once"
	}
	if got.KeepShare > 0 && (got.Want == core.Keep || t.Position > 0) {
		code += "/hold"
		text = "the strategy wanted to hold " + ShareHeld(got.KeepShare)
	}
	if got.Amount > 0 {
		text += " for at most " + u.money(got.Amount)
	}
	if got.Below > 0 {
		text += " at or below " + u.price(got.Below)
	}
	if got.Size > 0 {
		text += " at size " + amount(got.Size)
	}
	if got.Stop > 0 {
		text += ", stop " + u.price(got.Stop)
	}
	if got.Target > 0 {
		text += ", target " + u.price(got.Target)
	}
	if why := Excerpt(got.Why); why != "" {
		text = WithDetail(text, quote(why))
	}
	if n := len(pushed); n > 1 {
		text += fmt.Sprintf(" as the result of %d proposals", n)
	}
	if got.Ignored != "" {
		return code + "/ignored", Sentences(text, WithDetail("part of its signal had no effect", got.Ignored))
	}
	return code, text
}

const wantedNoPosition = "the strategy wanted no position"

// describeWant says what the proposal p meant for the position that the tick t began with.
func describeWant(p *core.Proposal, t *core.Tick) string {
	held := t.Position > 0
	if a := cmp.Or(t.Act, t.Change); a != nil { // A status shows a tick with the position that its order has left.
		held = a.Side == core.Sell
	}
	hasBuyTerms := p.Amount > 0 || p.Below > 0 || p.Size > 0
	switch {
	case p.Want == core.Flat:
		return wantedNoPosition
	case p.Want != core.Long:
		return "the strategy requested no change"
	case held && !hasBuyTerms:
		return "the strategy wanted to keep the position"
	}
	return "the strategy wanted to buy"
}

// withoutNumbers strips the numbers from a strategy's free-text reason, so that similar ticks get
// the same Code.
func withoutNumbers(why string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("0123456789.,-", r) {
			return -1
		}
		return r
	}, why)
}

func describeSignal(t *core.Tick) (code, text string) {
	m := &t.Facts.Market
	// A status shows a tick with the position that its buy has opened, which the signal did not see.
	held := t.Position > 0 && (t.Act == nil || t.Act.Side != core.Buy)
	switch {
	case !t.Facts.Fresh.OK:
		return "noPrice", "the signal had no fresh price"
	case held && m.AboveTarget:
		return "atTarget", "the signal reached its price target"
	case held:
		return "belowTarget", "the signal waited for its price target"
	case !m.Warm:
		return "warmUp", "the signal had seen too few prices"
	case m.BelowBand && m.TrendUp && m.VolumeHigh:
		return "buy", "the signal wanted to buy"
	}
	var missing []string
	for _, b := range []struct {
		ok  bool
		why string
	}{
		{m.BelowBand, "the price was not low"},
		{m.TrendUp, "the trend was not up"},
		{m.VolumeHigh, "the volume was not high"},
	} {
		if !b.ok {
			missing = append(missing, b.why)
		}
	}
	return fmt.Sprint(m.BelowBand, m.TrendUp, m.VolumeHigh), "the signal did not want to buy, because " + List(missing)
}
