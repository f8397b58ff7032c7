package backtest

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Options configure a run. Config, Data and Specs are required.
type Options struct {
	Config *config.Config
	Data   *Data
	// Dir is the ledger's folder. It must be empty or missing. Without a folder nothing is recorded.
	Dir string
	// Version is the program's version, for the boot record.
	Version string
	// Specs are 01 to 08, and then the kernel.
	Specs [contract.Count]core.Spec
	// Strategy is a user-supplied strategy; nil for the built-in signal. On a ledger, nil also lets the
	// recorded signals stand in for the strategy.
	Strategy proposal.Strategy
	// RestartStrategy restarts a strategy's program when it exits. Otherwise the run ends too.
	RestartStrategy bool
	// ReleaseAfter is the delay after which a quarantine that needs manual release is released. At
	// 0 such a quarantine ends the run. On a ledger, it lasts until the recorded agent is released.
	ReleaseAfter time.Duration
	// DailyCurve keeps only the first candle and the last of each day in Summary.Curve, which changes
	// no figure. [Report] then needs Chart, which draws the candles during the run. Neither applies
	// to a recording of trades.
	DailyCurve, Chart bool
	// InPortfolio keeps the equity at every close, which [Portfolio] needs.
	InPortfolio bool

	// noCurve leaves Summary.Curve empty, which speeds up a search.
	noCurve bool
	// track, if set, receives the drawdown and the daily returns of the measured period.
	track *track
}

// NotEmptyError reports that the ledger's folder is not empty.
type NotEmptyError struct {
	Dir   string
	Found int
}

// Error states what was expected.
func (e *NotEmptyError) Error() string {
	return fmt.Sprintf("%s: the ledger's folder must be new or empty, found %d entries", e.Dir, e.Found)
}

// Run runs the recording through the daemon's loop and returns a summary. If ctx is done first, Run
// closes the ledger cleanly and returns ctx's error.
func Run(ctx context.Context, o Options) (*Summary, error) {
	begun := time.Now()
	specs, err := compiled(o.Specs)
	if err != nil {
		return nil, err
	}
	var s *Summary
	switch {
	case o.Dir == "":
		s, err = run(ctx, &o, specs, &unrecorded{}, &replay.Replayer{})
	case o.Data.Kind == Ticks:
		err = errors.New("a run on a ledger begins with recorded books, so it can't write a ledger of its own")
	default:
		s, err = runRecorded(ctx, &o, specs)
	}
	if err != nil {
		return nil, err
	}
	s.Settings = settings(o.Config)
	s.nameSettings(o.Config)
	s.Measure()
	s.Took = time.Since(begun)
	return s, nil
}

// compiled returns specs that memoize their outputs.
func compiled(set [contract.Count]core.Spec) (*engine.Set, error) {
	specs, err := engine.Embedded(set)
	if err == nil {
		specs.Remember()
	}
	return specs, err
}

// runRecorded runs with a ledger in o.Dir.
func runRecorded(ctx context.Context, o *Options, specs *engine.Set) (s *Summary, err error) {
	if err := makeEmpty(o.Dir); err != nil {
		return nil, err
	}
	led, recovery, err := ledger.Open(o.Dir, ledger.Options{
		SegmentBytes: o.Config.Ledger.SegmentBytes,
		Durability:   ledger.AtSeal,
		Plain:        true,
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, led.Close()) }()
	recovered, err := replay.Recover(o.Dir, recovery) //nolint:contextcheck // it is whole or nothing
	if err != nil {
		return nil, err
	}
	if s, err = run(ctx, o, specs, led, recovered); err != nil {
		return nil, err
	}
	head := led.Head()
	s.Ledger = &LedgerSummary{
		Origin:  led.Origin(),
		Records: head.Size,
		Head:    head.Leaf.String(),
		Root:    head.Root.String(),
	}
	return s, nil
}

// unrecorded counts records and keeps none. It has only what the loop of a backtest calls.
type unrecorded struct {
	loop.Ledger
	records uint64
}

// Commit returns a receipt with a unique leaf, because order IDs are derived from leaves.
func (u *unrecorded) Commit(ledger.Kind, int64, uint64, []byte) (r ledger.Receipt, _ error) {
	r.Seq = u.records
	u.records++
	binary.BigEndian.PutUint64(r.Leaf[:], u.records)
	return r, nil
}

// SealError returns nil.
func (*unrecorded) SealError() error { return nil }

// recordingConfig returns the configuration of a run. On candles, each candle is one tick, whatever
// tick.interval is.
func recordingConfig(o *Options) (*config.Config, error) {
	c := o.Config.ForRecording()
	c.Params.SingleTry = true
	c.Params.ChangesStop = false // The paper venue only swaps a stop.
	if o.Data.Kind != Candles {
		return c, nil
	}
	if err := c.SetInterval(time.Duration(o.Data.SpacingMS) * time.Millisecond); err != nil {
		return nil, fmt.Errorf("each candle of %s is one tick in this backtest: %w", span(o.Data.SpacingMS), err)
	}
	return c, nil
}

// run drives the loop over the recording.
func run(
	ctx context.Context, o *Options, specs *engine.Set, led loop.Ledger, recovered *replay.Replayer,
) (*Summary, error) {
	if o.Data.Kind == Ticks {
		return runLedger(ctx, o, specs)
	}
	c, err := recordingConfig(o)
	if err != nil {
		return nil, err
	}
	params := c.Params
	if err := params.CheckStallLimit(specs.LongHold()); err != nil {
		return nil, err
	}
	if want := len(c.Strategy.Series); len(o.Data.Series) != want {
		return nil, fmt.Errorf("spec.strategy.series: expected %d recordings, found %d", want, len(o.Data.Series))
	}
	book := newBook(&c.Params, &trades.Journal{})
	book.journal.Rules.List(params.OwnerRules)
	book.byCandle = o.Data.Kind == Candles
	book.daily = o.DailyCurve && book.byCandle
	if o.InPortfolio {
		book.history = &history{}
	}
	switch {
	case o.noCurve:
	case book.daily:
		book.curve = []Point{}
		if o.Chart {
			book.plot = newPlot(o.Data.openMS(o.Data.LeadIn))
		}
	default:
		book.curve = make([]Point, 0, len(o.Data.Candles))
	}
	f, candles := newFeed(c, o, book)
	measured := newPeriod(c, o, f.clock())
	user := &simulatedUser{Unfenced: lease.NewUnfenced(1), pause: o.ReleaseAfter}
	asked := &strict{Strategy: o.Strategy, restart: o.RestartStrategy}
	var own proposal.Strategy
	if o.Strategy != nil {
		own = asked
	}
	exchange := paperVenue(c, f)
	var l *loop.Loop
	l, err = loop.New(ctx, loop.Deps{
		Config: c, Specs: specs, Gather: f.gather, Check: f.check, Strategy: own, Candles: candles, Ledger: led,
		Unrecorded: o.Dir == "", Leadership: user, Clock: f.clock(), Log: logr.Discard(),
		Gates: []loop.Gate{measured},
		Observers: []loop.Observer{
			{Outcome: func(order venue.Order, out *core.Outcome) {
				book.outcome(&order, out, l.State(), len(out.Fills) == 0 && exchange.MissedLimit(order.ID))
			}},
			{Tick: func(e *loop.TickEvent) {
				book.journal.Decided(&core.Tick{Obs: e.Obs, Facts: &e.Decision.Facts, Act: e.Decision.Action})
				begun := measured.begun
				if measured.tick(e) {
					book.tick(e.Obs, e.Decision, e.State)
				}
				if !begun {
					book.track.restart()
				}
				if !begun && measured.begun && book.plot != nil { // forget the warm-up
					book.plot = newPlot(o.Data.openMS(o.Data.rowAt(measured.firstMS)))
				}
			}},
			{Tick: func(e *loop.TickEvent) { user.look(e.State, e.Obs.MS) }},
		},
		NewVenue: func(*core.State) (venue.Venue, error) { return exchange, nil },
		Boot: core.Boot{
			Version: o.Version,
			Name:    c.Name,
			BootID:  trades.BacktestBootID,
			Mode:    string(c.Mode),
			Market:  c.Venue.PaperMarket(),
			Symbol:  c.Venue.Symbol(),
			Specs:   o.Specs,
		},
	}, recovered)
	if err != nil {
		return nil, err
	}
	repeated := newOmitter(o, c, f, l, exchange, measured)
	if repeated != nil {
		l.Observers = append(l.Observers, loop.Observer{Tick: repeated.learn})
	}
	showProgress := progressOf(ctx, f, o.Data)
	var omitErr error
	beat := func() bool {
		showProgress()
		if user.ended != "" && book.byCandle {
			f.beat(ctx, l) // books the candle in which the last sell was filled
		}
		more := asked.err == nil && user.ended == "" && f.beat(ctx, l)
		if more && repeated != nil {
			omitErr = repeated.omit(ctx, l.State())
			more = omitErr == nil
		}
		if more {
			f.checkGap(ctx, l)
		}
		return more
	}
	// The recording's digest is in the last record, not in the first. So no record depends on data
	// that was unknown at its time.
	end := func() string {
		if user.ended != "" {
			return user.ended + "; recording " + o.Data.Digest
		}
		return "end of the recording " + o.Data.Digest
	}
	if err := l.Drive(ctx, beat, end); err != nil {
		return nil, err
	}
	if err := cmp.Or(asked.err, omitErr); err != nil {
		return nil, err
	}
	d := o.Data
	s, err := book.summary(explain.UnitsOf(string(c.Resource.Spec.Market)), &DataSummary{
		Kind:      d.Kind,
		Rows:      len(d.Rows),
		Digest:    d.Digest,
		SpacingMS: d.SpacingMS,
		FirstMS:   d.Rows[0].MS,
		LastMS:    d.Rows[len(d.Rows)-1].MS,
		Notes:     d.Notes,
	})
	if err != nil {
		return nil, err
	}
	s.Ended = user.ended
	s.Releases = user.releases
	s.BuyAndHold = measured.measure(s, book.held).buyAndHold(c, o.noCurve)
	if o.track != nil {
		*o.track = book.track
	}
	s.warn(d, o.Config)
	s.Notes = append(s.Notes, notes...)
	s.Data.TickMS = c.Tick.Interval.Milliseconds()
	s.Notes = append(s.Notes, stopNotes(c, o.Data, book.hadLevels)...)
	if o.Config.Params.Approval.Required() {
		s.Notes = append(s.Notes, IgnoresApproval)
	}
	return s, nil
}

func makeEmpty(dir string) error {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return err
	}
	found, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		return &NotEmptyError{Dir: dir, Found: len(found)}
	}
	return nil
}

// paperVenue returns the configured paper venue, on the recording's clock and prices.
func paperVenue(c *config.Config, f feed) *paper.Venue {
	p := paper.Configured(c, f.clock().Wall)
	p.Market = f.market
	return paper.New(p, 0, c.Params.Capital)
}

// IgnoresApproval is the caveat for an agent with risk.approval.
const IgnoresApproval = "risk.approval is ignored, so every buy is made at its signal, without waiting for you"

// notes returns the caveats that apply to every result.
var notes = []string{
	"this test fills each order in full at the next price, and each stop at its price unless a candle opens past it; " +
		"thin markets and failing price sources are not tested",
}

// stopNotes warns if stops are not checked within candles, and so miss their lows and highs.
func stopNotes(c *config.Config, d *Data, hadLevels bool) []string {
	checked := c.Tick.StopCheck > 0 && c.Tick.StopCheck+core.ConfirmMS*time.Millisecond < c.Tick.Interval
	risk := &c.Params.Risk
	hasStops := hadLevels || risk.Stops != guard.StopLimits{} || len(risk.ProfitByAge) > 0
	if d.Kind != Candles || checked || !hasStops {
		return nil
	}
	return []string{
		"risk.stopCheckInterval allows no check within a candle, so a low or a high may have passed a stop unseen",
	}
}
