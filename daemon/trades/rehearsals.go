package trades

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// This file holds the trades of rehearsals. They are real trades, which a tax return needs, but they are in
// no ledger. So each has a file in the agent's state folder.

// Rehearsal is the row of a rehearsal's trade. It is no part of a List's sums, which are those of the ledger.
const Rehearsal RowStatus = "rehearsal"

const rehearsalPrefix = "rehearsal-trade-"

// SaveRehearsal stores the trade of a rehearsal durably in a state folder. It replaces an earlier row with the
// same buy. It fails on a file system error.
func SaveRehearsal(dir string, t *Trade) error {
	text, err := stored.MarshalIndent(t)
	if err != nil {
		return err
	}
	if err := durable.Replace(filepath.Join(dir, rehearsalPrefix+t.BuyOrders+".json"), text); err != nil {
		return err
	}
	return durable.SyncFolder(dir)
}

// AddRehearsals adds the trades of the rehearsals in a state folder to the rows, by their time, if they are
// in the list's period. A file that can't be read becomes a warning.
func (l *List) AddRehearsals(dir string) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		l.Warnings = append(l.Warnings, "the trades of rehearsals are missing: "+err.Error())
	}
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), rehearsalPrefix) || filepath.Ext(e.Name()) != ".json" {
			continue
		}
		var t Trade
		path := filepath.Join(dir, e.Name())
		text, err := os.ReadFile(path)
		if err == nil {
			err = stored.Unmarshal(text, &t)
		}
		if err != nil {
			l.Warnings = append(l.Warnings, fmt.Sprintf("the trade of the rehearsal in %s is missing: %v", path, err))
			continue
		}
		if !l.Period.Contains(max(t.EntryMS, t.ExitMS)) {
			continue
		}
		t.Status = Rehearsal
		later := func(row Trade) bool { return row.Status == Open || max(row.EntryMS, row.ExitMS) > t.EntryMS }
		at := slices.IndexFunc(l.Rows, later)
		if at < 0 {
			at = len(l.Rows)
		}
		l.Rows = slices.Insert(l.Rows, at, t)
	}
}

// rehearsalPnL returns the sum of the rehearsals' results, and whether the list has any rehearsal.
func (l *List) rehearsalPnL() (sum fixed.Value, found bool) {
	for i := range l.Rows {
		if t := &l.Rows[i]; t.Status == Rehearsal {
			sum += t.Net
			found = true
		}
	}
	return sum, found
}
