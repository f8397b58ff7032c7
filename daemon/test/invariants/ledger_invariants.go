package invariants

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Found counts what a ledger shows.
type Found struct {
	// Buys are orders to buy, and Stops the ticks at which a stop was hit.
	Buys, Stops int
	// Pushed proposals.
	Pushed int
}

// Check reads the ledger in dir as an auditor would. It fails the test at the first tick that
// breaks a discipline.
func Check(t testing.TB, dir string) (found Found) {
	var long core.Proposal // the last long or flat that counted
	t.Helper()
	pending := 0     // ticks in a row with a position that must be sold
	reconciling := 0 // such ticks since the last boot that waited for the venue
	seen := map[string]bool{}
	var since []string // the records since the position had to be sold
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			t.Fatal(err)
		}
		since = append(since, string(rec.Line))
		if rec.Kind == ledger.KindBoot {
			reconciling = 0
		}
		if rec.Kind != ledger.KindTick {
			continue
		}
		var k core.Tick
		if err := json.Unmarshal(rec.Body(), &k); err != nil {
			t.Fatal(err)
		}
		found.proposals(t, &k, seen)
		f := k.Facts
		if p := k.Signal(); p != nil && (p.Want == core.Long || p.Want == core.Flat) {
			long = *p
		}
		if k.Act != nil && k.Act.Side == core.Buy {
			found.Buys++
			if f.Want != core.Long || !wanted(&k, &long) {
				t.Fatalf("%s: nobody wanted this buy, because the last signal was %+v:\n%s",
					explain.Tick(&k), long, rec.Line)
			}
			if !f.Fresh.OK || !f.Cooldown || f.Echo || !f.Risk.OK || f.Risk.NoEntry != "" || !f.Affordable ||
				k.Quarantine.Active || k.Position > 0 || !k.Healthy {
				t.Fatalf("a buy that a guard forbids: %+v", k)
			}
		}
		if f.Risk.Stop != "" {
			found.Stops++
		}
		must := k.Position > 0 && (f.Risk.Stop != "" || !f.MayHold() || f.Want == core.Flat || k.Exit != "")
		switch {
		case !must:
			pending = 0
			since = nil
		case k.Obs.Reconciling != "": // after a crash, no sell is submitted until the fallback exit's status is known
			reconciling++
		case k.Obs.Account.Gap.NoBid && k.Exit != "": // the paper venue can't sell without a price
		default:
			pending++
		}
		if pending > 3 || reconciling > 3 {
			t.Fatalf("a position that must be sold is held for %d ticks:\n%s", pending+reconciling,
				strings.Join(since, "\n"))
		}
		if v := k.Monitors; len(v) > 0 && strings.Contains(v[contract.InvariantMonitor], "0") {
			t.Fatalf("tick %d: the kernel broke an invariant: %s", k.Tick, v[contract.InvariantMonitor])
		}
	}
	return found
}

// wanted reports whether the tick's record has a proposal for its buy, or whether the last long has
// waited for this tick.
func wanted(k *core.Tick, last *core.Proposal) bool {
	w := k.Facts.Long
	// A backtest has a single try, so its long never enters the phase Ordered.
	lasts := w.Waits(k.Obs.MS) || w.In(core.Ordered) && k.Obs.MS < w.Expires
	if lasts && last.Want == core.Long && (w.ID == last.ID || w.Missed.Tries > 0) {
		return true
	}
	if p := k.Obs.Proposal; p != nil {
		return p.Want == core.Long && p.Missing == ""
	}
	for _, p := range k.Obs.Pushed {
		if p.ID == k.Facts.Counted {
			return p.Want == core.Long
		}
	}
	return false
}

// proposals checks which of a tick's pushed proposals counts. seen are the IDs of earlier ticks.
func (found *Found) proposals(t testing.TB, k *core.Tick, seen map[string]bool) {
	t.Helper()
	leaves := false
	var flatAgeMS int64
	if seen[k.Facts.Counted] {
		t.Fatalf("tick %d: proposal %s counts again", k.Tick, k.Facts.Counted)
	}
	for _, p := range k.Obs.Pushed {
		found.Pushed++
		switch {
		case seen[p.ID]:
		case p.Want == core.Flat:
			leaves = true
			flatAgeMS = p.AgeMS
		case p.Want == core.Long && flatAgeMS-p.AgeMS > 1000 && (k.Position == 0 || k.Exit != ""):
			leaves = false // The flat had nothing left to do.
		}
		seen[p.ID] = true
	}
	if leaves && k.Facts.Want != core.Flat {
		t.Fatalf("%s: a flat was pushed, and does not count", explain.Tick(k))
	}
}
