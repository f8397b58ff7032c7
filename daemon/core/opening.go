package core

import (
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Opening holds opening balances: the part of the Books that a daemon publishes in its report, so
// that it survives the loss of the ledger's volume. A new or restored ledger starts from it: see
// loop/opening.go. Other versions read it, so its keys are as stable as those of the Books.
//
// The specs' state does not fit in a report. So the kernel restarts flat, and an open position is
// sold.
type Opening struct {
	// MS is the Unix time in milliseconds up to which these books include every order.
	MS int64 `json:"ms"`
	// Market and Secret identify the market and the account. They are copied from the boot record.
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
		MS:        ms,
		Market:    b.Market,
		Secret:    b.Secret,
		Accounts:  s.accounts(),
		Open:      s.Open,
		Fallback:  s.Fallback,
		Tick:      s.Tick,
		LastPrice: s.LastPrice,
	}
	o.Halted = "" // Whoever restores these books sets a new reason for the halt.
	return o
}

// apply returns a state that starts from these books and is halted for the reason halt. It keeps
// only the policy and the digests of the configuration and specs from before.
func (o *Opening) apply(before *State, halt string) State {
	books := Books{
		Accounts:  o.Accounts,
		Open:      o.Open,
		Fallback:  o.Fallback,
		Policy:    before.Policy,
		Tick:      o.Tick,
		LastPrice: o.LastPrice,
	}
	s := books.State()
	s.Config = before.Config
	s.Specs = before.Specs
	s.Admitted = before.Admitted
	s.Journal = rules.Incomplete(o.MS)
	s.haltItself(halt)
	return s
}
