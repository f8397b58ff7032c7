package dashboard

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

const (
	// pastRecords is how far back the page reads the ledger after a start. It reads the earlier records
	// once a user looks: see whole_run.go.
	pastRecords = 10_000
	// MaxTrades is how many finished rows of trades are kept.
	MaxTrades = 100
	// waitingRecords is the capacity of the page's queue. Records beyond them are read from the
	// ledger later.
	waitingRecords = 256
	// maxActivities is how many proposals, denials and fills are kept.
	maxActivities = 24
)

// Options configure New.
type Options struct {
	// Name is the agent's name.
	Name string
	// Market is BASE/QUOTE, or "". RealMoney is false on paper, a demo or a testnet.
	Market    string
	RealMoney bool
	// SimulatedPrices is as in history.Agent.
	SimulatedPrices bool
	// Freezes is set if those prices stop once the daily loss limit has blocked a buy.
	Freezes bool
	// Candle is the length of the exchange's candles that the agent ticks on, or 0.
	Candle time.Duration
	// InPortfolio is set if the portfolio's overview page is served at this page's parent path.
	InPortfolio bool
	// Hourly returns the market's hourly candles for the overview. It is nil without an exchange.
	Hourly LatestCandles
	// Others, if set, returns the PnL of the portfolio's ledgers whose agents are not in the
	// manifest.
	Others func() []report.Other
	// LedgerDir is the ledger's folder. It is needed only with Wrap.
	LedgerDir string
	// RecordsPerTick is as in config.Tick. The page reads that much further back, past recorded stop checks.
	RecordsPerTick uint64
	// Status returns the HTTP server's current status.
	Status func() report.Status
	// History also receives the records that the page decodes. New creates one if it is nil.
	History *history.Log
	// Token unlocks the controls, whose requests are queued in StateDir. It is nil for none.
	Token    *Token
	StateDir string
}

// Page holds the state that is shown for an agent.
type Page struct {
	Options
	units  explain.Units
	queue  chan record
	missed atomic.Uint64 // records before this one did not fit into the queue
	// warmUp has the strategy's first candles, which no record lists.
	warmUp atomic.Pointer[[]chart.Point]
	lines  atomic.Pointer[drawnLines]
	// newLines wakes KeepLines, and viewed is the channel of Viewed.
	newLines, viewed chan struct{}
	// pressed is the channel of Pressed.
	pressed chan struct{}

	mu sync.Mutex
	// next is the sequence number of the first record that was not shown yet.
	next          uint64
	recordMS      int64        // the time of the record before next
	last, blocked recordedTick // the latest tick, and the latest at which a wanted buy was blocked
	boot          core.Boot    // zero until one is read
	lastTrade     closedTrade
	signal        *core.Tick // the last one with a signal, because a restart does not ask about a candle again
	plots         plots
	equity        curve
	trades        trades.Reader
	activities    []activity // the newest first
	// request is the latest request for approval, which its activity shares. It is never nil.
	request *explain.RequestOutcome

	former formerTrades
	whole  *wholeRun
	// decoder is for the records that the loop hands over. Only Run uses it.
	decoder records.Decoder
}

// record is a ledger record. One without a kind is a marker that makes the page catch up to seq.
type record struct {
	seq  uint64
	kind ledger.Kind
	ms   int64
	body []byte
	hash ledger.Hash
}

// New returns an empty page.
func New(o Options) *Page {
	if o.History == nil {
		o.History = history.New(history.Agent{})
	}
	p := &Page{
		Options: o,
		units:   explain.UnitsOf(o.Market),
		request: &explain.RequestOutcome{},
		queue:   make(chan record, waitingRecords),
		trades:  trades.Reader{Journal: trades.Journal{Keep: MaxTrades}},
		whole:   newWholeRun(pastRecords * max(o.RecordsPerTick, 1)),
	}
	p.newLines = make(chan struct{}, 1)
	p.viewed = make(chan struct{}, 1)
	p.pressed = make(chan struct{}, 1)
	p.plots.candleMS = o.Candle.Milliseconds()
	p.plots.reset()
	return p
}

// ShowHistory lets the chart begin with earlier candles, oldest first: the strategy's warm-up, or
// candles of PastCandle if the agent has none of its own. Any goroutine may call it.
func (p *Page) ShowHistory(candles []candle.Candle) {
	var points []chart.Point
	for _, c := range candles {
		points = append(points, chart.Point{MS: c.MS, Open: c.Open, High: c.High, Low: c.Low, Close: c.Close})
	}
	p.warmUp.Store(&points)
}

// Viewed returns a channel that fires when the chart has been rendered for a client.
func (p *Page) Viewed() <-chan struct{} { return p.viewed }

// Ledger is a ledger whose new records a page shows.
type Ledger struct {
	*ledger.Ledger
	page *Page
}

// Wrap wraps l so that the page sees each committed record. The page first reads the last records
// that l has.
func (p *Page) Wrap(l *ledger.Ledger) *Ledger {
	p.enqueue(record{seq: l.Head().Size})
	return &Ledger{l, p}
}

// Commit commits a record. It does not wait for the page.
func (l *Ledger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	r, err := l.Ledger.Commit(kind, ms, epoch, body)
	if err == nil {
		l.page.enqueue(record{r.Seq, kind, ms, append([]byte(nil), body...), r.Leaf})
	}
	return r, err
}

// enqueue gives a record to Run. If Run is far behind, it will find the record in the ledger.
func (p *Page) enqueue(r record) {
	select {
	case p.queue <- r:
	default:
		p.missed.Store(r.seq + 1)
	}
}

// Run consumes records until ctx is done.
func (p *Page) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.whole.wanted:
			p.readWholeRun(ctx)
		case earlier := <-p.whole.read:
			p.showWholeRun(ctx, earlier)
		case r := <-p.queue:
			p.catchUp(ctx, r.seq)
			if r.kind != "" {
				rec := &records.Record{Seq: r.seq, Kind: r.kind, MS: r.ms, Body: r.body}
				p.whole.noteError(p.decoder.Note(rec))
				p.whole.noteError(p.take(rec, func() ledger.Hash { return r.hash }))
			}
			if len(p.queue) == 0 {
				p.catchUp(ctx, p.missed.Load())
			}
		}
	}
}

// catchUp reads the records before end from the ledger, if they were not shown yet.
func (p *Page) catchUp(ctx context.Context, end uint64) {
	from := p.next // Only Run's goroutine writes it.
	if from == 0 {
		from = end - min(end, p.whole.recent)
		if from > 0 {
			p.whole.missing.Store(true)
			p.mu.Lock()
			p.trades.Skipped = "were not read at the start"
			p.mu.Unlock()
		}
	}
	p.read(ctx, from, end)
}

// read shows the records from from to before end. Of earlier ones, it takes only the books and the trades.
func (p *Page) read(ctx context.Context, from, end uint64) {
	if from >= end {
		return
	}
	p.whole.noteError(records.Read(ctx, p.LedgerDir, records.Start{Seq: from}, func(rec *records.Record) error {
		if rec.Seq >= end {
			return records.Stop
		}
		p.decoder.UseBootOf(rec)
		p.whole.noteError(p.take(rec, func() ledger.Hash { return ledger.LeafOf(rec.Raw.Line) }))
		return nil
	}))
}

// take shows a record, unless it has been shown. hash returns the record's leaf hash.
func (p *Page) take(r *records.Record, hash func() ledger.Hash) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.Seq < p.next {
		return nil
	}
	p.next = r.Seq + 1
	p.recordMS = r.MS
	open := p.trades.State.Open
	p.book(r)
	switch {
	case r.Early:
	case r.Kind == ledger.KindTick && p.plots.wholeOnly:
		return p.plotTick(r)
	case r.Kind == ledger.KindTick:
		t, err := r.Tick()
		if err != nil {
			return err
		}
		p.tick(r.Seq, hash(), t)
		p.History.Tick(r.Seq, t)
	case r.Kind == ledger.KindStep:
		s, err := records.As[core.Step](r)
		if err != nil || s.Idle() { // A core.StopCheck does nothing.
			return err
		}
		p.step(s)
		p.History.Step(r.Seq, s)
	case r.Kind == ledger.KindOutcome:
		o, err := records.As[core.Outcome](r)
		if err != nil {
			return err
		}
		o = explain.AsSale(o, open.IsSale())
		p.outcome(o)
		books, err := r.Books()
		p.History.Outcome(r.Seq, o, books)
		return err
	case r.Kind == ledger.KindCommand:
		c, err := records.As[core.Command](r)
		if err != nil {
			return err
		}
		*p.request = p.request.AfterCommand(r.MS, c)
		books, err := r.Books()
		p.History.Command(books)
		return err
	case r.Kind == ledger.KindBoot, r.Kind == ledger.KindShutdown:
		*p.request = p.request.AfterRestart(r.MS)
	}
	return nil
}

// book takes a record's trades, capital and settings.
func (p *Page) book(r *records.Record) {
	held := p.trades.State.Position
	capital := p.trades.State.Capital
	p.whole.noteError(p.trades.Take(r)) // The list also shows the error as a gap.
	if held.Qty > 0 && p.trades.State.Position.Qty == 0 {
		p.lastTrade = closedTrade{held, -p.trades.State.TradePnL}
	}
	p.rebase(capital, p.trades.State.Capital)
	if boot := r.Boot(); boot != nil && r.Kind != ledger.KindTick {
		p.boot = *boot
		p.units.TickMS = boot.IntervalMS
	}
}

func (p *Page) tick(seq uint64, hash ledger.Hash, t *core.Tick) {
	p.plots.tick(t)
	p.equity.tick(t)
	p.last = recordedTick{
		Tick:   t,
		seq:    seq,
		hash:   hash.String(),
		kernel: strings.TrimSuffix(p.boot.Specs[contract.Kernel].Name, ".tau"),
		budget: p.trades.State.BudgetStatus(&p.boot.Params, t.Obs.MS),
	}
	if explain.Refusal(t) != "" {
		p.blocked = p.last
	}
	if p.Candle == 0 || t.Obs.Proposal != nil {
		p.signal = t
	}
	p.followRequest(t)
	if t.Request != nil && len(t.Facts.Warnings) == 0 { // The row of the request tells all of this tick.
		return
	}
	kind := "idle"
	switch {
	case t.Act != nil:
		kind = string(t.Act.Side)
	case t.Change != nil:
		kind = string(t.Change.Side)
	case t.Denied != "" || t.Exit != "" || explain.Refusal(t) != "":
		kind = "denied"
	}
	p.addActivity(explained(t.Tick, kind, p.units.Tick(t)))
}

func (p *Page) step(s *core.Step) {
	p.plots.intent(s.Act)
	kind := "idle"
	if s.Exit != "" {
		kind = string(core.Sell)
	}
	p.addActivity(explained(s.Tick, kind, p.units.Step(s)))
}

func (p *Page) outcome(o *core.Outcome) {
	if p.last.Tick == nil {
		return
	}
	p.plots.outcome(p.recordMS, o)
	if retried := len(p.activities) > 1 && p.activities[1].code == o.ID; retried && o.TooSmall {
		p.activities = p.activities[1:] // that step has cancelled nothing
	}
	p.addActivity(activity{
		From: p.last.Tick.Tick,
		To:   p.last.Tick.Tick,
		Kind: string(o.Result),
		Text: p.units.Outcome(o),
		code: o.ID,
	})
}
