package backtest

import (
	"io"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/trades"
)

// WriteCSV writes the rows as taud trades does, with the same columns, and prints the rest of the result to warn.
//
// A line of another kind would break a program that reads the file. So the column note has the warnings: a trade has
// the codes of those that touch it, and the first trade also has the others, in full.
func (s *Summary) WriteCSV(out, warn io.Writer, name string) error {
	all := s.lists(name)
	var first *trades.Trade
	for list := range all.Rows() {
		first = &list.Rows[0]
		break
	}
	general := slices.DeleteFunc(slices.Clone(s.Warnings), func(w Warning) bool { return w.Trades != nil || w.Open })
	for _, list := range all.Agents {
		for i := range list.Rows {
			t := &list.Rows[i]
			var notes []string
			if t.Warning != "" {
				notes = append(notes, "warning: "+t.Warning)
			}
			if t == first {
				for _, w := range general {
					notes = append(notes, "warning: "+w.String())
				}
			}
			if t.Status == trades.Open {
				notes = append(notes, "unrealized PnL "+s.runOf(t).NetParts.Unrealized.String())
			}
			t.Note = strings.TrimSuffix(strings.Join(append(notes, t.Note), ". "), ". ")
		}
	}
	if err := all.WriteCSV(out, io.Discard); err != nil {
		return err
	}
	return s.Print(warn)
}
