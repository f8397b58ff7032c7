package audit_test

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// FuzzRecord replaces one record of a kept ledger, and its time. The audit may fail, but neither it nor its
// report may panic, and its times must stay consistent.
func FuzzRecord(f *testing.F) {
	var records []*ledger.Record
	for rec, err := range ledger.Scan("../loop/testdata/rules-25", 0) {
		if err != nil {
			f.Fatal(err)
		}
		kept := *rec
		kept.Line = slices.Clone(rec.Line)
		records = append(records, &kept)
	}
	for i, rec := range records {
		f.Add(uint(i), rec.Line, time.Hour.Milliseconds())
	}
	f.Fuzz(func(t *testing.T, at uint, line []byte, laterMS int64) {
		if !json.Valid(line) { // A ledger returns no such record.
			t.Skip()
		}
		at %= uint(len(records))
		forged := *records[at]
		forged.Line = line
		forged.UnixMilli += laterMS % (1 << 40)
		got, err := run(slices.Concat(records[:at], []*ledger.Record{&forged}, records[at+1:]))
		if err != nil && !errors.As(err, new(*audit.Error)) {
			t.Fatalf("want an *audit.Error, got %v", err)
		}
		if w := got.Unwatched; w != nil && (w.Longest.MS() > w.TotalMS || w.Longest.MS() < 0 || w.UnknownMS < 0) {
			t.Errorf("want times that add up, got %+v", w)
		}
	})
}
