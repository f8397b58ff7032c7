package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Opening is the part of the Books that a daemon reports, so that it outlives the volume. A new or
// restored ledger opens with it: see loop/opening.go. Other versions read it, so its keys are as
// stable as those of the Books.
//
// A report has no room for the state of the specs. So the kernel is flat afterwards, and a position
// is sold.
type Opening struct {
	// MS is the Unix time in milliseconds up to which these books have every order.
	MS int64 `json:"ms"`
	// Market and Secret are those of the boot record.
	Market string `json:"market"`
	Secret string `json:"secret,omitempty"`

	Accounts
	Open      *Intent       `json:"open,omitempty"`
	Fallback  *FallbackExit `json:"fallback,omitempty"`
	Tick      uint64        `json:"tick"`
	LastPrice fixed.Value   `json:"last_price"`
}

// Opening returns the books to report at the time ms, under the boot record b.
func (s *State) Opening(b *Boot, ms int64) *Opening {
	o := &Opening{
		MS: ms, Market: b.Market, Secret: b.Secret, Accounts: s.accounts(), Open: s.Open, Fallback: s.Fallback, Tick: s.Tick, LastPrice: s.LastPrice,
	}
	o.Halted = "" // the opening's own halt replaces it
	return o
}

// apply returns the state that has these books and is halted. Only the settings of before remain.
func (o *Opening) apply(before *State, halt string) State {
	books := Books{Accounts: o.Accounts, Open: o.Open, Fallback: o.Fallback, Policy: before.Policy, Tick: o.Tick, LastPrice: o.LastPrice}
	s := books.State()
	s.Config, s.Specs, s.Admitted = before.Config, before.Specs, before.Admitted
	s.Journal = rules.Incomplete(o.MS)
	s.haltItself(halt)
	return s
}
