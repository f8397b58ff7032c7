package core

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// State is all that a tick depends on, besides its observation and the specs' verdicts. Snapshot
// records hold it.
type State struct {
	// Tick is the number of the last completed tick; 0 before the first.
	Tick uint64 `json:"tick"`
	// Kernel is the kernel's last verdict, and Words are the engines' snapshots after it.
	Kernel contract.KernelOutputs `json:"kernel"`
	Words  Words                  `json:"words"`
	// EverFresh: prices were fresh at a tick of this boot, or a position was held at boot. Only
	// then are stale prices an anomaly.
	EverFresh bool `json:"ever_fresh"`
	// LastPrice is the median of the last fresh tick that did not move too far; 0 before one.
	LastPrice fixed.Value `json:"last_price"`
	// LastMedian is the median of the last fresh tick of this boot, even if it moved too far. The
	// next move is measured from it. It is 0 before one, and without a move limit.
	LastMedian fixed.Value `json:"last_median,omitzero"`
	// Echo and Cooldown are the guards' counts.
	Echo     guard.Echo     `json:"echo"`
	Cooldown guard.Cooldown `json:"cooldown"`
	// LateAnomaly: the last tick had an anomaly that was found after the guards.
	LateAnomaly bool `json:"late_anomaly,omitempty"`
	// Quarantine is the state of quarantine.
	Quarantine Quarantine `json:"quarantine"`
	// Position is the net of the ledger's fills.
	Position Position `json:"position"`
	// Exit says why a sell is owed; empty if none is. A sell is owed until the position is flat.
	Exit string `json:"exit,omitempty"`
	// Open is the intent whose outcome is not known yet, or nil.
	Open *Intent `json:"open,omitempty"`
	// Fallback is the fallback exit, which the last outcome authorised; nil while nothing is held.
	Fallback *FallbackExit `json:"spare,omitempty"`
	// BurnArmed: the kernel ordered a burn with its last sell. The burn waits until the sell is
	// final.
	BurnArmed bool `json:"burn_armed,omitempty"`
	// TradePnL is what the sells of this round trip realised, after all costs, in quote units.
	TradePnL fixed.Value `json:"trip_profit"`
	// RealizedPnL and Burned are sums since the ledger's start. Cash is the starting balance (see
	// ApplyBoot) plus all flows. All are in quote units.
	RealizedPnL fixed.Value `json:"realised"`
	Burned      fixed.Value `json:"burned"`
	Cash        fixed.Value `json:"cash"`
	// Peak is the highest equity since the ledger's start or since the last release of a risk halt.
	Peak fixed.Value `json:"peak"`
	// Signal holds the price windows of the built-in signal.
	Signal signal.State `json:"signal"`
	// Strategy is what is remembered of a strategy of the user's own.
	Strategy StrategyState `json:"strategy,omitzero"`
	// Trades counts the positions that were opened today. It is kept while there is a limit of them.
	Trades Trades `json:"trips,omitzero"`
	// DayStart tracks the equity from which the daily loss is measured.
	DayStart DayStart `json:"day_start,omitzero"`
	// OutcomeAnomalies are those that outcomes showed since the last tick. The next tick takes them
	// up.
	OutcomeAnomalies []Anomaly `json:"pending,omitempty"`
	// Released is the incident that was named last in a release, even if that released nothing.
	Released string `json:"acknowledged,omitempty"`
	// Halted says why a person ended the ticking; empty if nobody did. It lasts until a release.
	Halted string `json:"halted,omitempty"`
	// Selling: a person ordered to sell the position, and to buy nothing. It lasts until a release.
	Selling bool `json:"selling,omitempty"`
	// Config and Specs are the digests of what the last boot ran with.
	Config string                 `json:"config"`
	Specs  [contract.Count]string `json:"specs"`
}

// Position is the net of the ledger's own fills and write-offs. It is never the account's balance.
type Position struct {
	// Qty is the quantity held, in base units.
	Qty fixed.Value `json:"qty"`
	// Cost is what the position cost, with fees and gas, in quote units.
	Cost fixed.Value `json:"cost"`
	// Entry is the average price paid for a unit, without fees and gas.
	Entry fixed.Value `json:"entry"`
	// EntryTick is the tick of the first fill.
	EntryTick uint64 `json:"entry_tick"`
	// High is the highest price since the entry. It is kept while there is a trailing stop.
	High fixed.Value `json:"high,omitzero"`
}

// Trades counts the positions that were opened on one day.
type Trades struct {
	// Day is the number of days of UTC since 1970.
	Day   int64  `json:"day"`
	Count uint64 `json:"count"`
}

const dayMS = 24 * 60 * 60 * 1000

// at returns the trips of the observation's day so far.
func (t Trades) at(o *Observation) Trades {
	if !dayGoesOn(t.Day, o) {
		t.Count = 0
	}
	t.Day = o.MS / dayMS
	return t
}

// dayGoesOn reports whether the limits of a day still count as they did on the given day. A clock
// that is set, back or ahead, does not renew them. Nobody sees that a clock was set ahead while no
// daemon ran.
func dayGoesOn(day int64, o *Observation) bool {
	today := o.MS / dayMS
	isSet := func(a Anomaly) bool { return a.Code == ClockStep }
	return today == day || today < day || slices.ContainsFunc(o.Events, isSet)
}

// DayStart is the equity with which a day started: that of the last tick before it. So a loss
// between two ticks always counts for some day, however far apart they are.
type DayStart struct {
	// Day is the number of days of UTC since 1970.
	Day    int64       `json:"day"`
	Equity fixed.Value `json:"equity"`
	// Last is the equity of the latest tick, with which the next day starts.
	Last fixed.Value `json:"last"`
}

// at returns d after a tick with the given equity. If only the clock was set to another day, the
// higher starting equity counts.
func (d DayStart) at(o *Observation, equity fixed.Value) DayStart {
	switch today := o.MS / dayMS; {
	case d.Day == today:
	case dayGoesOn(d.Day, o):
		d.Day, d.Equity = today, max(d.Equity, d.Last)
	default:
		d.Day, d.Equity = today, d.Last
	}
	d.Last = equity
	return d
}

// Side of an action.
type Side string

// The sides.
const (
	Buy  Side = "buy"
	Sell Side = "sell"
	Burn Side = "burn"
)

// Action is an order or a burn that a tick decided on. At most one leaves in a tick.
type Action struct {
	Side Side `json:"side"`
	// Qty is in base units, and for a burn in quote units.
	Qty fixed.Value `json:"qty"`
	// Limit is the worst price allowed. Reference is the price that it is counted from. Both are 0
	// for a burn.
	Limit     fixed.Value `json:"limit,omitzero"`
	Reference fixed.Value `json:"ref,omitzero"`
	// Best is the best price that a fill is booked at, whatever the venue says; 0 for no bound.
	Best fixed.Value `json:"best,omitzero"`
	// Forced: the exit needs no fresh price, and has the emergency limit.
	Forced bool `json:"forced,omitempty"`
	// Expires is the Unix time in milliseconds after which the venue must not execute the order; 0:
	// none. ResendToken is what the venue needs to make the same order again.
	Expires     int64  `json:"expires,omitempty"`
	ResendToken string `json:"ticket,omitempty"`
	// Reason says in a few words why.
	Reason string `json:"why"`
}

// Intent is an action whose record is durable, and whose outcome is not known yet.
type Intent struct {
	Action
	// Seq is the sequence number of the intent's record. ID is the client order ID, which is
	// derived from that record's hash.
	Seq uint64 `json:"seq"`
	ID  string `json:"id"`
	// Tick is the tick that decided on the action.
	Tick uint64 `json:"tick"`
	// Booked is the part of the order that earlier outcomes booked.
	Booked Booked `json:"told,omitzero"`
	// Ambiguous: the venue did not say what became of the order. The order is never sent again on a
	// guess.
	Ambiguous bool `json:"ambiguous,omitempty"`
}

// Equity returns cash plus the position's worth at price, rounded down.
func (s *State) Equity(price fixed.Value) (fixed.Value, error) {
	worth, err := s.Position.Qty.Mul(price, fixed.Floor)
	if err != nil {
		return 0, err
	}
	return s.Cash.Add(worth)
}

// Named returns the state with the sequence number and the order ID of a new intent filled in. An
// intent that has them keeps them.
func (s State) Named(seq uint64, id string) State {
	if s.Open != nil && s.Open.ID == "" {
		open := *s.Open
		open.Seq, open.ID = seq, id
		s.Open = &open
	}
	return s
}

// Authorised returns the state with the sequence number filled in of the record that authorises the
// fallback exit. An exit that has one keeps it.
func (s State) Authorised(seq uint64) State {
	if s.Fallback != nil && s.Fallback.Seq == 0 {
		exit := *s.Fallback
		exit.Seq = seq
		s.Fallback = &exit
	}
	return s
}
