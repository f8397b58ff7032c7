package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// amounts are decimals in the quote currency. Anything else counts as unknown.
type amounts struct{ held, today, pnl, dailyLimit string }

// amountsOf returns an agent's amounts. All are unknown if its status is stale. If its position is
// unknown, only the daily limit is set.
func amountsOf(v *view, now time.Time) (a amounts) {
	if v.stale(now) {
		return a
	}
	if l := v.Status.Losses; l != nil {
		a.dailyLimit = l.MaxLossPerDay
	}
	if p := agentStatus(v).Position; p.Quantity != v1alpha1.QuantityUnknown {
		a.held = p.Value
		a.today = p.PnLToday
		a.pnl = p.PnL
	}
	return a
}

// printTotals prints the agents' sums, with a row for each mode and quote currency.
func printTotals(out io.Writer, agents []*view, now time.Time) error {
	accounts := map[string][]*view{}
	for _, v := range agents {
		mode := cmp.Or(v.Status.Environment, string(v.Status.Mode), string(v.Spec.Mode))
		name := strings.TrimSpace(mode + " " + explain.UnitsOf(string(v.Spec.Market)).Quote)
		accounts[name] = append(accounts[name], v)
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nTOTAL\tHELD\tTODAY\tPNL\tDAILY LIMIT")
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		sum := amounts{"0", "0", "0", "0"}
		for _, v := range accounts[name] {
			a := amountsOf(v, now)
			sum.held = status.AddAmounts(sum.held, a.held)
			sum.today = status.AddAmounts(sum.today, a.today)
			sum.pnl = status.AddAmounts(sum.pnl, a.pnl)
			sum.dailyLimit = status.AddAmounts(sum.dailyLimit, a.dailyLimit)
		}
		u := explain.UnitsOf(string(accounts[name][0].Spec.Market))
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", name,
			u.Money(sum.held), u.PnL(sum.today), u.PnL(sum.pnl), u.Money(sum.dailyLimit))
	}
	return w.Flush()
}
