package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// widthOf returns the columns of the terminal, or 0 for a file or a pipe.
func widthOf(out io.Writer) int {
	file, ok := terminal.Unwrap(out).(*os.File)
	if !ok {
		return 0
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0
	}
	return cmp.Or(width, 80) // a serial console does not know its size
}

// list prints a table with the columns of taud status, and below it the reason for each agent's state. A
// width of 0 is unlimited.
func list(out io.Writer, agents []*view, everywhere bool, width int, now time.Time) error {
	if len(agents) == 0 {
		_, err := fmt.Fprintln(out, "No TauDaemons found. Use -n NAMESPACE, or -A for all namespaces.")
		return err
	}
	columns := status.Columns
	if everywhere {
		columns = append([]string{"NAMESPACE"}, columns...)
	}
	p := terminal.NewPrinter(out)
	for _, line := range layOut(agents, columns, width, now) {
		p.Linef("%s", line)
	}
	for _, v := range agents {
		name := listedName(v, everywhere)
		note := explainState(v, now)
		if verdict := judged(v, now).Verdict; verdict.Cause() != "" {
			note = verdict.Cause() + " " + verdict.NextStep()
		}
		p.Linef("%s – %s", name, inNamespace(note, v.TauDaemon))
		if q := v.Status.Quarantine; q != nil && v.Status.State != v1alpha1.StateQuarantined {
			p.Linef("%s – It is also quarantined (%s); %s", name, status.QuarantineCause(q),
				inNamespace(agentStatus(v).QuarantineEnd(), v.TauDaemon))
		}
	}
	return p.Err()
}

// listedName returns the agent's name, with its namespace in a list of all namespaces.
func listedName(v *view, everywhere bool) string {
	if everywhere {
		return v.Namespace + "/" + v.Name
	}
	return v.Name
}

// layOut returns a heading and a line for each agent. It drops whole columns until the table fits the
// width, because a truncated number would look like a smaller one.
func layOut(agents []*view, columns []string, width int, now time.Time) []string {
	rows := table(agents, columns, now)
	for _, spared := range []string{
		"EQUITY", "OPEN PNL", "TODAY", "STOP", "DAILY LIMIT USED", "MARKET", "NAMESPACE", "PNL", "MODE", "HELD",
	} {
		if width > 0 && widest(rows) > width {
			columns = slices.DeleteFunc(slices.Clone(columns), func(c string) bool { return c == spared })
			rows = table(agents, columns, now)
		}
	}
	return rows
}

// cellsOf returns an agent's cells by their heading.
func cellsOf(v *view, now time.Time) map[string]string {
	u := explain.UnitsOf(string(v.Spec.Market))
	cells := map[string]string{
		"NAMESPACE": v.Namespace,
		"NAME":      v.Name,
		"MARKET":    string(v.Spec.Market),
		"MODE":      cmp.Or(v.Status.Environment, string(v.Status.Mode)),
		"STATE":     state(v, now),
		"STOP":      v1alpha1.QuantityUnknown,
	}
	amounts := amountsOf(v, now)
	for i, cell := range amounts.Cells(u) {
		cells[status.Headings[i]] = cell
	}
	if amounts.Held != v1alpha1.QuantityUnknown {
		cells["STOP"] = cmp.Or(u.Price(agentStatus(v).Position.StopPrice), "none")
	}
	return cells
}

// table returns a heading and a line for each agent, with those columns.
func table(agents []*view, columns []string, now time.Time) []string {
	var text strings.Builder
	aligned := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprint(aligned, strings.Join(columns, "\t")) // writing to a Builder cannot fail
	for _, v := range agents {
		cells := cellsOf(v, now)
		row := make([]string, len(columns))
		for j, column := range columns {
			// A tab or a line break would shift the table.
			row[j] = orNone(strings.Join(strings.Fields(cells[column]), " "))
		}
		_, _ = fmt.Fprint(aligned, "\n", strings.Join(row, "\t"))
	}
	_ = aligned.Flush()
	return strings.Split(text.String(), "\n")
}

// widest returns the number of characters in the longest line.
func widest(lines []string) (n int) {
	for _, line := range lines {
		n = max(n, utf8.RuneCountInString(line))
	}
	return n
}
