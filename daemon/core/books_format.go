package core

import (
	"bytes"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the books: the part of the state that survives an upgrade or a downgrade to
// another logic version. Every boot record, every outcome, and every other record that changes
// money ends with the member "books". A daemon of another version reads the newest books and
// recomputes nothing. So it needs no snapshot, and can take over even after a crash.
//
// A key of the books never changes its meaning, and a new key must be safe to ignore.

// Books is the part of a State that survives a change of the logic version. Its fields and keys are
// those of State. A new intent's ID and Seq, and a new fallback exit's Seq, are left empty, because
// they derive from the enclosing record: see State.Named and State.Authorized.
type Books struct {
	Accounts
	Open     *Intent       `json:"open,omitempty"`
	Fallback *FallbackExit `json:"fallback,omitempty"`
	Policy   *Policy       `json:"policy,omitempty"`
	Admitted string        `json:"admitted,omitempty"`
	// Covered may have an older time than the state's, which changes at each tick.
	Covered Covered `json:"covered,omitzero"`
	// OutcomeAnomalies are stored without their Detail text.
	OutcomeAnomalies []Anomaly `json:"pending,omitempty"`
	// Strategy keeps only the fields Working, Stopped, Exiting, Stop, Target, Opened, ScaleOut, Long and
	// ExitedMS.
	Strategy StrategyState `json:"strategy,omitzero"`

	// The fields below can change at any tick, and such a change alone does not write new books.
	// After a change of version, the specs, the failure echo and the cooldown therefore resume from
	// the last tick that wrote books.
	Tick         uint64                 `json:"tick"`
	RegularMS    int64                  `json:"regular_ms,omitzero"`
	LastPrice    fixed.Value            `json:"last_price"`
	Kernel       contract.KernelOutputs `json:"kernel"`
	Words        Words                  `json:"words"`
	Echo         guard.Echo             `json:"echo"`
	Cooldown     guard.Cooldown         `json:"cooldown"`
	CooldownRest uint64                 `json:"cooldown_rest,omitzero"`
	LateAnomaly  bool                   `json:"late_anomaly,omitempty"`
}

// Accounts is the part of the Books that has no pointer or slice, and so can be compared with ==.
type Accounts struct {
	Position       Position         `json:"position"`
	Remainder      fixed.Value      `json:"remainder,omitzero"`
	Exit           reason.Code      `json:"exit,omitempty"`
	StoppedOut     guard.RiskResult `json:"stopped_out,omitzero"`
	BuyUnfilled    bool             `json:"buy_unfilled,omitempty"`
	Precision      Precision        `json:"precision,omitzero"`
	BurnArmed      bool             `json:"burn_armed,omitempty"`
	TradePnL       fixed.Value      `json:"trade_pnl"`
	RealizedPnL    fixed.Value      `json:"realized_pnl"`
	Burned         fixed.Value      `json:"burned"`
	Cash           fixed.Value      `json:"cash"`
	Capital        fixed.Value      `json:"capital"`
	Peak           fixed.Value      `json:"peak"`
	Losses         budget.Window    `json:"losses,omitzero"`
	DayStart       DayStart         `json:"day_start,omitzero"`
	Trades         Trades           `json:"trades,omitzero"`
	Quarantine     Quarantine       `json:"quarantine"`
	FirstShortfall uint64           `json:"first_shortfall,omitzero"`
	Halted         string           `json:"halted,omitempty"`
	Latch          Latch            `json:"latch,omitzero"`
	Switch         Switch           `json:"switch,omitzero"`
	Chain          ChainState       `json:"chain,omitzero"`
}

func (s *State) accounts() Accounts {
	return Accounts{
		Position:       s.Position,
		Remainder:      s.Remainder,
		Exit:           s.Exit,
		StoppedOut:     s.StoppedOut,
		BuyUnfilled:    s.BuyUnfilled,
		Precision:      s.Precision,
		BurnArmed:      s.BurnArmed,
		TradePnL:       s.TradePnL,
		RealizedPnL:    s.RealizedPnL,
		Burned:         s.Burned,
		Cash:           s.Cash,
		Capital:        s.Capital,
		Peak:           s.Peak,
		Losses:         s.Losses,
		DayStart:       s.DayStart,
		Trades:         s.Trades,
		Quarantine:     s.Quarantine,
		FirstShortfall: s.FirstShortfall,
		Halted:         s.Halted,
		Latch:          s.Latch,
		Switch:         s.Switch,
		Chain:          s.Chain,
	}
}

func (s *StrategyState) inBooks() StrategyState {
	return StrategyState{
		Working:  s.Working,
		Stopped:  s.Stopped,
		Exiting:  s.Exiting,
		Stop:     s.Stop,
		Target:   s.Target,
		Opened:   s.Opened,
		ScaleOut: s.ScaleOut,
		Long:     s.Long,
		ExitedMS: s.ExitedMS,
	}
}

// Books returns the state's books.
func (s *State) Books() *Books {
	pending := slices.Clone(s.OutcomeAnomalies)
	for i := range pending {
		pending[i].Detail = "" // it decides nothing
	}
	return &Books{
		Accounts:         s.accounts(),
		Open:             s.Open,
		Fallback:         s.Fallback,
		Policy:           s.Policy,
		Admitted:         s.Admitted,
		Covered:          s.Covered,
		OutcomeAnomalies: pending,
		Strategy:         s.Strategy.inBooks(),
		Tick:             s.Tick,
		RegularMS:        s.RegularMS,
		LastPrice:        s.LastPrice,
		Kernel:           s.Kernel,
		Words:            s.Words,
		Echo:             s.Echo,
		Cooldown:         s.Cooldown,
		CooldownRest:     s.CooldownRest,
		LateAnomaly:      s.LateAnomaly,
	}
}

// State returns the state that has these books, and nothing else.
func (b *Books) State() State {
	return State{
		Position: b.Position, Exit: b.Exit, StoppedOut: b.StoppedOut, BuyUnfilled: b.BuyUnfilled,
		Remainder: b.Remainder, Covered: b.Covered, Chain: b.Chain,
		Precision: b.Precision, BurnArmed: b.BurnArmed, TradePnL: b.TradePnL, RealizedPnL: b.RealizedPnL,
		Burned: b.Burned, Cash: b.Cash, Capital: b.Capital,
		Peak: b.Peak, Losses: b.Losses, DayStart: b.DayStart, Trades: b.Trades, Quarantine: b.Quarantine,
		FirstShortfall: b.FirstShortfall, Halted: b.Halted, Latch: b.Latch, Switch: b.Switch,
		Open: b.Open, Fallback: b.Fallback, Policy: b.Policy, Admitted: b.Admitted,
		OutcomeAnomalies: b.OutcomeAnomalies,
		Strategy:         b.Strategy.inBooks(),
		Tick:             b.Tick, LastPrice: b.LastPrice, Kernel: b.Kernel, Words: b.Words, Echo: b.Echo,
		RegularMS:    b.RegularMS,
		Cooldown:     b.Cooldown,
		CooldownRest: b.CooldownRest,
		LateAnomaly:  b.LateAnomaly,
	}
}

// money is the books without the fields that can change at any tick. Comparing two values shows
// whether a record must include new books.
type money struct {
	Accounts
	open                      Intent
	fallbackID, working       string
	covered                   Covered
	policy                    *Policy // policies are immutable, so comparing pointers is enough
	pending                   int
	stop, target              fixed.Value
	opened                    Opened
	scaleOut                  ScaleOut
	long                      *PendingLong // immutable too
	holding, stopped, exiting bool
}

func (s *State) money() money {
	m := money{
		Accounts: s.accounts(),
		covered:  s.Covered,
		policy:   s.Policy,
		pending:  len(s.OutcomeAnomalies),
		holding:  s.Kernel.Holding,
		working:  s.Strategy.Working,
		stopped:  s.Strategy.Stopped,
		exiting:  s.Strategy.Exiting,
		stop:     s.Strategy.Stop,
		target:   s.Strategy.Target,
		opened:   s.Strategy.Opened,
		scaleOut: s.Strategy.ScaleOut,
		long:     s.Strategy.Long,
	}
	m.covered.MS = 0
	m.DayStart.Last = 0
	m.Quarantine.Clean = 0
	if s.Open != nil {
		m.open = *s.Open
	}
	if s.Fallback != nil {
		m.fallbackID = s.Fallback.ID
	}
	return m
}

// ChangedBooks returns the books to append to a record that changes the state from before to after.
// It returns nil if only per-tick fields changed.
func ChangedBooks(before, after *State) *Books {
	if before.money() == after.money() {
		return nil
	}
	return after.Books()
}

const booksMember = `,"books":`

// AppendBooks adds b to an encoded record body, as its last member. It does nothing if b is nil. It
// fails only if [Append] can't encode b.
func AppendBooks(body []byte, b *Books) ([]byte, error) {
	if b == nil {
		return body, nil
	}
	body, err := Append(append(body[:len(body)-1], booksMember...), b)
	if err != nil {
		return nil, err
	}
	return append(body, '}'), nil
}

// StatedBooks returns the encoded books at the end of a record body, or nil if it has none. A
// string in the record cannot be mistaken for the "books" key, because JSON escapes the quotes in
// strings.
func StatedBooks(body []byte) []byte {
	i := bytes.LastIndex(body, []byte(booksMember))
	if i < 0 {
		return nil
	}
	return body[i+len(booksMember) : len(body)-1]
}
