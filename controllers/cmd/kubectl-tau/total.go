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

// amountsOf returns an agent's figures. All are unknown if its status is stale.
func amountsOf(v *view, now time.Time) status.Amounts {
	if v.stale(now) {
		return status.AmountsOf(nil, "")
	}
	a := agentStatus(v)
	r := &v1alpha1.Report{Position: a.Position, Losses: a.Losses}
	return status.AmountsOf(r, status.Equity(a.Capital, &a.Position))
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
	fmt.Fprintln(w, "\nTOTAL\t"+strings.Join(status.Headings, "\t"))
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		var sum status.Amounts
		for _, v := range accounts[name] {
			sum.Add(amountsOf(v, now))
		}
		u := explain.UnitsOf(string(accounts[name][0].Spec.Market))
		fmt.Fprintln(w, name+"\t"+strings.Join(sum.Cells(u), "\t"))
	}
	return w.Flush()
}
