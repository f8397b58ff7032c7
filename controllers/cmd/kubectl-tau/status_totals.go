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
func printTotals(out io.Writer, agents []*view, everywhere bool, now time.Time) error {
	groups := map[string][]*view{}
	for _, v := range agents {
		mode := cmp.Or(v.Status.Environment, string(v.Status.Mode), string(v.Spec.Mode))
		name := strings.TrimSpace(mode + " " + explain.UnitsOf(string(v.Spec.Market)).Quote)
		groups[name] = append(groups[name], v)
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nTOTAL\t"+strings.Join(status.Headings, "\t"))
	var notes []string
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		cells, leftOut := totalCells(groups[name], everywhere, now)
		fmt.Fprintln(w, name+"\t"+strings.Join(cells, "\t"))
		if len(leftOut) > 0 {
			notes = append(notes, "* "+name+" leaves out the unknown figures of "+strings.Join(leftOut, ", ")+".\n")
		}
	}
	fmt.Fprint(w, strings.Join(notes, ""))
	return w.Flush()
}

// totalCells sums the known figures of each column. It marks an incomplete sum with a star, and returns
// the names of the agents that such sums leave out.
func totalCells(agents []*view, everywhere bool, now time.Time) (cells, leftOut []string) {
	u := explain.UnitsOf(string(agents[0].Spec.Market))
	for column := range status.Headings {
		var all, known status.Amounts
		var unknown []string
		for _, v := range agents {
			amounts := amountsOf(v, now)
			all.Add(amounts)
			if !amounts.Known(column) {
				unknown = append(unknown, listedName(v, everywhere))
			} else {
				known.Add(amounts)
			}
		}
		cell := all.Cells(u)[column]
		if len(unknown) > 0 && len(unknown) < len(agents) {
			cell = known.Cells(u)[column] + "*"
			leftOut = append(leftOut, unknown...)
		}
		cells = append(cells, cell)
	}
	slices.Sort(leftOut)
	return cells, slices.Compact(leftOut)
}
