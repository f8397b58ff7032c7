package backtest

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// WithWarmUp returns a copy of a ledger's data with the candles of a price file. They supply what the ledger has
// only as a digest: the history with which the strategy began, and the candles of a long downtime.
func (d *Data) WithWarmUp(candles []candle.Candle) *Data {
	extended := *d
	extended.Candles = candles
	return &extended
}

// HasSignals reports whether a ledger's signals are those of c's strategy, as far as its boot record can tell.
// Other releases have no digest of the strategy, or another.
func HasSignals(boot *core.Boot, c *config.Config) bool {
	recorded := &boot.Params.Strategy
	if recorded.Kind == "" || (recorded.Kind == core.Inbox) != (c.Strategy.Inbox != nil) {
		return false
	}
	return boot.LogicVersion != core.LogicVersion || c.HasStrategy(recorded.Digest)
}

// recordedSignals gives the strategy of a rerun the history and the candles that the recorded agent had.
type recordedSignals struct {
	o *Options
	// asked is nil if the recorded signals stand in for the strategy, and for the built-in signal.
	asked *strict
	bars  *strategy.Bars
	// windows are those of the built-in signal after the lead-in.
	windows signal.State

	// known has the latest recorded candles. The last unsent of them have yet to reach the loop.
	known  []candle.Candle
	unsent int
	stale  bool

	// lacking counts the candles of warm-ups that no file supplies. verified and altered count the warm-ups whose
	// candles have the recorded digest, and those whose candles have another.
	lacking, verified, altered int
	// compared counts the responses that have a recorded counterpart, and different those that differ from it.
	compared, different int
}

func (s *recordedSignals) init(o *Options) {
	s.o = o
	c := &o.Config.Strategy
	s.bars = strategy.NewBars(max(c.Every, 1), c.History)
	s.bars.FollowRange(core.PriceRange{})
	if o.Strategy != nil {
		s.asked = &strict{Strategy: o.Strategy, restart: o.RestartStrategy}
	}
}

// connect gives a new loop its strategy and its candles.
func (s *recordedSignals) connect(deps *loop.Deps, boot *core.Boot) {
	deps.Bars = s.bars
	if s.asked == nil {
		if boot.OnCloses { // Only a loop with candles runs the tick that resets the kernel after a sale.
			deps.Candles = s
		}
		return
	}
	deps.Strategy = s.asked
	if deps.Config.Strategy.Candles != nil {
		deps.Candles = s
	}
}

// restart starts the strategy over, as a restart of the daemon does.
func (s *recordedSignals) restart() {
	if program, ok := s.o.Strategy.(interface{ StartOver() }); ok {
		program.StartOver()
	}
	if s.o.Config.Strategy.Candles == nil {
		s.bars.EndHistory()
	}
}

// err returns the strategy's first invalid response, or nil.
func (s *recordedSignals) err() error {
	if s.asked == nil {
		return nil
	}
	return s.asked.err
}

// leadIn takes a record from before the period.
func (s *recordedSignals) leadIn(rec *records.Record) error {
	c := s.o.Config
	builtIn := c.Params.Strategy.Kind == ""
	if rec.Kind != ledger.KindTick || !builtIn && s.asked == nil {
		return nil
	}
	t, err := rec.Tick()
	if err != nil {
		return err
	}
	fresh := &t.Facts.Fresh
	s.bars.FollowRange(t.Obs.Range)
	switch price := t.Facts.Price; {
	case builtIn && fresh.OK && !t.Obs.Extra:
		_, s.windows, err = signal.Next(c.Params.Signal, s.windows, fresh.Median, fresh.Volume, 0)
	case builtIn:
	case c.Strategy.Candles != nil:
		s.see(t.Obs)
	case t.Facts.PriceConfirmed():
		s.bars.Add(t.Tick, rec.MS, s.bars.Sampled(price, t.Obs.Extra), fresh.Volume)
	default:
		s.bars.Add(t.Tick, rec.MS, s.bars.Sampled(0, t.Obs.Extra), fresh.Volume)
	}
	return err
}

// see takes the candles of a recorded tick.
func (s *recordedSignals) see(obs *core.Observation) {
	c := obs.Candles
	if c == nil || s.asked == nil {
		return
	}
	listed := append(slices.Clip(c.Missed), c.Candle)
	if c.WarmUp.Count > 0 || len(s.known) == 0 {
		s.fillBefore(listed[0].MS, c.WarmUp)
	}
	for _, k := range listed {
		s.add(candle.Candle{
			MS: k.MS, Open: k.Open, High: k.High, Low: k.Low, Close: k.Close, Volume: candle.Volume(k.Volume),
		})
	}
	s.stale = c.Stale
	// A restart's warm-up is as long as the recorded history, which may be longer than the tested one.
	if keep := max(int(s.o.Config.Strategy.History), candle.MaxMissed, s.unsent) + 1; len(s.known) > 4*keep {
		s.known = slices.Delete(s.known, 0, len(s.known)-2*keep)
	}
}

func (s *recordedSignals) add(c candle.Candle) {
	if n := len(s.known); n == 0 || c.MS > s.known[n-1].MS {
		s.known = append(s.known, c)
		s.unsent++
	}
}

// fillBefore adds the file's candles that opened before the Unix time ms, and checks them against the warm-up.
func (s *recordedSignals) fillBefore(ms int64, warmUp core.WarmUp) {
	history := int(s.o.Config.Strategy.History)
	file := s.o.Data.Candles
	file = file[:openedBefore(file, ms)]
	for _, c := range file[max(len(file)-max(history, warmUp.Count), 0):] {
		s.add(c)
	}
	if warmUp.Count == 0 {
		return
	}
	had := s.known[openedBefore(s.known, warmUp.From):]
	had = had[:openedBefore(had, ms)]
	switch {
	case len(had) < warmUp.Count:
		s.lacking += max(min(warmUp.Count, history)-len(had), 0)
	case proposal.Digest(had) == warmUp:
		s.verified++
	default:
		s.altered++
	}
}

// openedBefore returns how many of the sorted candles opened before the Unix time ms.
func openedBefore(candles []candle.Candle, ms int64) int {
	n, _ := slices.BinarySearchFunc(candles, ms, func(c candle.Candle, ms int64) int { return cmp.Compare(c.MS, ms) })
	return n
}

// differs reports whether the strategy was asked again at a tick, and has responded otherwise than recorded.
func (s *recordedSignals) differs(own, recorded *core.Observation) bool {
	now := own.Proposal
	then := recorded.Proposal
	if s.asked == nil || now == nil || then == nil || recorded.Response.NoCandle {
		return false
	}
	s.compared++
	terms := func(p core.Proposal) core.Proposal {
		p.Why = ""
		p.Ignored = ""
		return p
	}
	if terms(*now) == terms(*then) {
		return false
	}
	s.different++
	return true
}

// Closed implements proposal.Candles.
func (s *recordedSignals) Closed(int64) (closed []candle.Candle, stale bool, err error) {
	closed = s.known[len(s.known)-s.unsent:]
	s.unsent = 0
	return closed, s.stale, nil
}

// SeriesCandles implements proposal.SeriesSource.
func (s *recordedSignals) SeriesCandles(i int) ([]candle.Candle, error) {
	return s.o.Data.Series[i].Bars, nil
}

// Ready implements loop.LiveCandles. The ledger decides when to tick.
func (*recordedSignals) Ready() bool { return false }

// Arrived implements loop.LiveCandles.
func (*recordedSignals) Arrived() <-chan struct{} { return nil }
