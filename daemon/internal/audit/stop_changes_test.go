package audit_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// without returns the records with every match of the pattern removed, from the index from on.
func without(records []*ledger.Record, from int, pattern string) []*ledger.Record {
	re := regexp.MustCompile(pattern)
	records = slices.Clone(records)
	for i := from; i < len(records); i++ {
		records[i] = new(*records[i])
		records[i].Line = re.ReplaceAll(records[i].Line, nil)
	}
	return records
}

func TestWrongChangeFailsTheAudit(t *testing.T) {
	a, m := agenttest.NewWithMovedStop(t, spec)
	m.SaleRests = true
	a.Price = agenttest.At("106")
	a.Tick(1)
	m.SaleRests = false
	a.Until("the sale", 1, a.Flat)
	a.CheckReplay()
	const (
		move    = `("change":\{"side":"sell","qty":"4","limit":)"[\d.]+"(,"ref":"100.88")`
		sale    = `("change":\{"side":"sell","qty":"4","limit":)"[\d.]+"(,"ref":"106")`
		changed = `("changed":\{[^}]*"best":)"[\d.]+"`
	)
	for _, c := range []struct{ name, pattern, replacement, want string }{
		{"a move is too low", `("change":\{[^}]*"trigger":)"100.88"`, `$1"100.87"`, "which is 100.88, found 100.87"},
		{"a move is below the floor", move, `$1"95.059999999"$2`, "expected at least the floor"},
		{"a move is for a part", `("change":\{"side":"sell","qty":)"4"`, `$1"2"`, "a sell of the position of 4"},
		{"a change buys", `"change":\{"side":"sell"`, `"change":{"side":"buy"`, "found a buy of 4"},
		{"a change is for another order", `"cancel":"\w+"`, `"cancel":"other"`, "the exchange stop's ID"},
		{"a sale has no exit", `("change":\{[^}]*),"trigger":"100.88"`, `$1`, "no sale without an exit"},
		{"a sale is too cheap", sale, `$1"105.787999999"$2`, "less the slippage, which is 105.788"},
		{"a change is not recorded", `,"change":\{[^}]*\}`, ``, "books.open.stop.next: expected none"},
		{"the books have another change", `("next":\{[^}]*"best":)"[\d.]+"`, `$1"999"`, "books.open.stop.next"},
		{"an outcome widens the band", changed, `$1"999"`, "changed: expected the terms last recorded"},
		{"an outcome has another reason", `("changed":\{[^}]*"why":)"\w+"`, `$1"Flatten"`, "terms last recorded"},
		{"an outcome recovers terms", `("changed":\{[^}]*"why":)"\w+"`, `$1"Recovered"`, "after a boot"},
		{"a buy is changed", `("side":"buy","result":"filled")`, `$1,"changed":{}`, "only for an exchange stop"},
		{"an outcome hides a change", `,"changed":\{[^}]*\}`, ``, "books.open: expected the prices"},
		{"the books hide a resting sale", `,"selling_ms":\d+`, ``, "books.open.stop.selling_ms"},
	} {
		t.Run(c.name, func(t *testing.T) { expectFailure(t, edited(t, a.Records(), c.pattern, c.replacement), c.want) })
	}
	if got, err := run(a.Records()); err != nil || len(got.Statements) > 0 {
		t.Errorf("expected a fill far above the old trigger to be no unusual one, found %+v, %v", got.Statements, err)
	}
}

func TestRecoveredTermsPassOnlyAfterABootAndKeepThePriceBand(t *testing.T) {
	a, _ := agenttest.NewWithMovedStop(t, spec)
	a.Stop()
	a.Start()
	stop := a.State().Stop()
	booted := a.Records()
	a.Tick(1)
	outcome := func(best string) []*ledger.Record {
		terms := `"side":"sell","qty":"4","limit":"99","trigger":"102","best":"` + best + `","why":"Recovered"`
		books := `"cash":"600","capital":"1000","position":{"qty":"4","cost":"400","entry":"100","reserve":` +
			`{"amount":"` + a.State().Position.Reserve.Amount.String() + `","stop_bps":300,"emergency_bps":200}}`
		return []*ledger.Record{{Kind: ledger.KindOutcome, Line: []byte(`{"id":"` + stop.ID + `","side":"sell",` +
			`"result":"pending","changed":{` + terms + `},"books":{` + books + `,"open":{` + terms + `}}}`)}}
	}
	if _, err := run(slices.Concat(booted, outcome(stop.Best.String()))); err != nil {
		t.Errorf("expected recovered terms to pass after a boot, found %v", err)
	}
	expectFailure(t, slices.Concat(booted, outcome("999")), "changed.best: expected the stop's price band")
	expectFailure(t, slices.Concat(booted, outcome("0")), "changed.best: expected the stop's price band")
	expectFailure(t, slices.Concat(a.Records(), outcome(stop.Best.String())), "after a boot, found them later")
}

func TestRollbackMayForgetARestingSale(t *testing.T) {
	a, m := agenttest.NewWithMovedStop(t, spec)
	m.SaleRests = true
	a.Price = agenttest.At("106")
	a.Tick(1)
	a.Crash()
	rollback := len(a.Records())
	a.Start()
	a.Restart()
	records := without(a.Records(), rollback, `,"selling_ms":\d+`)
	expectFailure(t, records, "books.open.stop.selling_ms")
	older := edited(t, records[rollback:], `"rules":\d+`, `"rules":26`)
	if _, err := run(slices.Concat(records[:rollback], older)); err != nil {
		t.Errorf("expected a rollback and an upgrade to pass, found %v", err)
	}
}
