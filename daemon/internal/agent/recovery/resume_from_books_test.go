package recovery_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/recovery"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// outcome describes the result of Resume in a few words.
func outcome(s *recovery.Start) string {
	switch r, err := recovery.Resume(s); {
	case err != nil:
		return err.Error()
	case r.OpeningBalances != nil:
		return fmt.Sprintf("opens at tick %d and time %d, marked %t",
			r.OpeningBalances.Tick, r.OpeningBalances.MS, r.OpeningBalances.Unbooked)
	case r.Unbooked != nil:
		return fmt.Sprintf("lacks a loss, marked %t",
			r.Unbooked.Unbooked)
	}
	return "continues"
}

func TestResumeComparesTheLedgerWithTheBooks(t *testing.T) {
	const (
		books   = `{"ms":5,"tick":100,"capital":"1000","realized_pnl":"-20","burned":"4"}`
		holding = `{"tick":100,"position":{"qty":"2"}}`
		marked  = `{"ms":5,"tick":100,"capital":"1000","realized_pnl":"-20","burned":"4","unbooked":true}`
	)
	type start = recovery.Start
	at := func(tick uint64, lost string) func(*start) {
		return func(s *start) {
			s.Ledger.State.Tick = tick
			s.Ledger.State.Burned = fixed.One
			s.Ledger.State.RealizedPnL = fixed.One - fixed.MustParse(lost)
		}
	}
	archived := func(s *start) {
		s.Archive = recovery.Restored
		s.Config.Ledger.Archive = "archive"
	}
	lost := func(s *start) { s.Lost = true }
	for _, c := range []struct {
		name, books string
		given       []func(*start)
		want        string
	}{
		{"a new agent", "", nil, "continues"},
		{"a new ledger", books, nil, "opens at tick 100 and time 5, marked false"},
		{"a new ledger after a missing loss", marked, nil, "opens at tick 100 and time 5, marked false"},
		{"a lost ledger without books", "", []func(*start){lost}, "opens at tick 0 and time 7"},
		{"its next start", "", []func(*start){lost, func(s *start) { s.Ledger.Opened = true }}, "continues"},
		{"an accepted backup without books", "",
			[]func(*start){lost, at(1, "0"), func(s *start) { s.Ledger.Restored = true }}, "continues"},
		{"an older backup", books, []func(*start){at(99, "0"), func(s *start) { s.Ledger.Restored = true }},
			"opens at tick 100"},
		{"a gain at a later tick", books, []func(*start){at(101, "0")}, "continues"},
		{"a gain since the report", books, []func(*start){at(100, "0"), func(s *start) { s.Ledger.SettledMS = 5 }},
			"continues"},
		{"a gain that a reconciliation found", books,
			[]func(*start){at(100, "0"), func(s *start) { s.Ledger.Incomplete = true }}, "continues"},
		{"a loss between two ticks", books, []func(*start){archived, at(100, "0")}, "lacks a loss"},
		{"the fallback exit of a failed ledger", books, []func(*start){at(100, "0")}, "lacks a loss"},
		{"an older volume", books, []func(*start){at(1, "24")}, "LedgerDamaged: the ledger lacks records up to " +
			"tick 100, which this agent has reported, so the volume may be an older copy. If you have no better " +
			"copy, delete the volume claim and the pod, and run kubectl tau recover eth"},

		{"an archive that lacks only ticks", books, []func(*start){archived, at(99, "24")}, "continues"},
		{"a rounded sale", books, []func(*start){archived, at(99, "23.99")}, "continues"},
		{"an archive that lacks a loss", books, []func(*start){archived, at(99, "23.98")}, "lacks a loss, marked true"},
		{"a restart that still lacks it", marked, []func(*start){archived, at(500, "0")}, "lacks a loss"},
		{"an archive that lacks a buy", holding, []func(*start){archived, at(99, "0")}, "LedgerDamaged: the ledger " +
			"lacks records up to tick 100, which this agent has reported, so the volume may be an older copy. " +
			"If you have no better copy, remove spec.ledger.archive, delete"},
		{"a volume that lacks a buy", holding,
			[]func(*start){archived, at(99, "0"), func(s *start) { s.Archive = recovery.Untried }},
			"LedgerDamaged: the ledger lacks records up to tick 100, which this agent has reported, so the volume " +
				"may be an older copy. If you have no better copy, delete"},
		{"an archive that lacks only its fill", holding, []func(*start){archived, at(99, "0"), func(s *start) {
			s.Ledger.State.Open = &core.Intent{Action: core.Action{Side: core.Buy}}
		}}, "continues"},
		{"an archive with another order", holding, []func(*start){archived, at(99, "0"), func(s *start) {
			s.Ledger.State.Open = &core.Intent{Action: core.Action{Side: core.Sell}}
		}}, "LedgerDamaged"},
		{"a volume whose head the Lease has", holding, []func(*start){at(1, "24"), func(s *start) {
			s.Lease = recovery.HasHead
			s.Archive = recovery.Untried
			s.Config.Ledger.Archive = "archive"
		}}, "LedgerDamaged: the ledger lacks records up to tick 100, which this agent has reported, so the volume " +
			"may be an older copy. If you have no better copy, remove spec.ledger.archive"},
		{"the same without an archive", books,
			[]func(*start){at(1, "24"), func(s *start) { s.Lease = recovery.HasHead }},
			"LedgerDamaged: the ledger lacks records up to tick 100, which this agent has reported, so the volume " +
				"may be an older copy. If you have no better copy, delete"},
		{"a restart after a restore has booked the sale", `{"tick":100,"position":{"qty":"2","entry_tick":90}}`,
			[]func(*start){archived, at(90, "0")}, "continues"},
		{"an archive that ends just before the entry", `{"tick":100,"position":{"qty":"2","entry_tick":90}}`,
			[]func(*start){archived, at(89, "0")}, "LedgerDamaged"},
		{"an archive with the position", holding,
			[]func(*start){archived, at(99, "0"), func(s *start) { s.Ledger.State.Position.Qty = 2 * fixed.One }},
			"continues"},
		{"a restart after the books were adopted", marked, []func(*start){at(100, "24")}, "continues"},

		{"the books of paper trades", `{"tick":100,"market":"paper ETH/USD"}`, nil, "AnotherMarket"},
		{"broken books", "{", nil, "UndecodableReport"},
		{"the longest books", books + strings.Repeat(" ", 4096-len(books)), nil, "opens at tick 100"},
		{"longer ones", books + strings.Repeat(" ", 4097-len(books)), nil, "UndecodableReport"},
	} {
		s := &start{
			Config: &config.Config{Resource: &v1alpha1.TauDaemon{}}, Ledger: &replay.Replayer{}, Books: c.books,
			Lease: recovery.NoHead, MS: 7,
		}
		s.Config.Resource.Name = "eth"
		for _, given := range c.given {
			given(s)
		}
		if got := outcome(s); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}
