package loop

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/command"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/engine"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/replay"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
	"github.com/taudaemon/taudaemon/hack/test/harness/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

const testConfig = configtest.Simulated + configtest.Eager + `
quarantine: {clearTicks: 3}
economics: {capital: "1000", feeBpsBuy: 10, feeBpsSell: 10, burnShareBps: 1000}
`

// withInbox replaces the built-in signal with pushed proposals.
const withInbox = "strategy: {signal: null, inbox: {secretRef: {name: inbox}}}\n"

// rig is a loop over scripted prices. Only the test moves its clock. Its folder outlives it.
type rig struct {
	// edit, if set, changes the configuration after it was read.
	edit func(*config.Config)

	t       testing.TB
	dir     string
	config  string // the spec, in configtest's fragments
	machine config.Machine
	// durability is AtSeal, unless a test is about what the disk keeps.
	durability ledger.Durability
	// sources are asked instead of the script, if they are set.
	sources func(ctx context.Context, tick uint64, ms int64) []guard.Quote
	// live: the clock is that of the test's synctest bubble, which passes by itself.
	live       bool
	now        time.Duration
	price      func(tick uint64) string // "" is no price at all
	leadership lease.Leadership
	space      ledger.SpaceOptions
	// segmentBytes is the size of a segment, if the default is too large for the test.
	segmentBytes int64
	plain        bool                            // segments are left unsealed
	venue        func(v venue.Venue) venue.Venue // wraps the paper venue
	real         bool                            // deadlines pass by themselves
	// market is the venue, if it is set. It outlives the process.
	market *market
	// breaks breaks the ledger of the next begin, if it is set.
	breaks *breaks
	// engines makes the specs' engines: embedded ones, unless a test says otherwise.
	engines func(*config.Config, [contract.Count]core.Spec) (*engine.Set, error)
	// recovered is the state that engines must start from.
	recovered *core.State
	inbox     *command.Inbox
	// strategy and pushes are a strategy of the user's own. It trades with the long-hold kernel.
	strategy Strategy
	pushes   *strategy.Inbox
	loop     *Loop
	reporter Reporting
	ledger   *ledger.Ledger
}

func newRig(t testing.TB) *rig {
	return &rig{
		t: t, dir: t.TempDir(), config: testConfig, durability: ledger.AtSeal, price: func(uint64) string { return "100" },
		venue: func(v venue.Venue) venue.Venue { return v },
		engines: func(_ *config.Config, set [contract.Count]core.Spec) (*engine.Set, error) {
			return engine.Embedded(set)
		},
	}
}

// begin opens the ledger and recovers, as taud does.
func (r *rig) begin() error {
	r.t.Helper()
	cfg := configtest.New(r.t, r.machine, r.config)
	cfg.Ledger.SnapshotTicks = 10
	if r.edit != nil {
		r.edit(cfg)
	}
	set := bundled(r.t, specs.KernelV35)
	if r.strategy != nil || r.pushes != nil {
		set = bundled(r.t, specs.KernelLongHold)
	}
	led, found, err := ledger.Open(r.dir,
		ledger.Options{Durability: r.durability, Space: r.space, SegmentBytes: r.segmentBytes, Plain: r.plain})
	if err != nil {
		return err
	}
	r.ledger = led
	recovered, err := replay.Recover(r.dir, found)
	if err != nil {
		return errors.Join(err, led.Close())
	}
	r.recovered = &recovered.State
	nine, err := r.engines(cfg, set)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { r.must(nine.Close()) })
	leadership := r.leadership
	if leadership == nil {
		leadership = lease.NewUnfenced(int64(found.HighestEpoch) + 1)
	}
	r.reporter = NewReporting(r.t, leadership, led, &recovered.State, !r.live)
	var broken Ledger = led
	if r.breaks != nil {
		r.breaks.Ledger, broken = led, r.breaks
	}
	past, err := replay.ReadBars(r.dir, led.Head().Size, &cfg.Strategy)
	if err != nil {
		r.t.Fatal(err)
	}
	boot := core.Boot{Version: "test", Name: "test", BootID: fmt.Sprint("boot", found.HighestEpoch+1), Mode: "paper", Specs: set}
	if found.TornTail != nil {
		boot.Torn = found.TornTail.Bytes
	}
	r.loop, err = New(context.Background(), Parts{
		Config: cfg, Specs: nine, Gather: r.gather, Ledger: broken, Local: r.inbox, Strategy: r.strategy, Bars: past,
		Inbox: r.pushes, Leadership: leadership, OnTick: r.reporter.Tick, OnIdle: r.reporter.Publish, Metrics: r.reporter.Metrics,
		WatchDisk: true, Log: logr.Discard(), Clock: r.clock(),
		NewVenue: func(s *core.State, first bool) (venue.Venue, error) {
			cash := s.Cash
			if first {
				cash = fixed.MustParse("1000")
			}
			if r.market != nil {
				return r.market, nil
			}
			return r.venue(paper.New(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10}, s.Position.Qty, cash)), nil
		},
		Boot: boot,
	}, recovered)
	return err
}

// bundled returns the specs that the project ships, with one of its kernels.
func bundled(t testing.TB, kernel string) [contract.Count]core.Spec {
	t.Helper()
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, kernel)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func (r *rig) clock() Clock {
	if r.live {
		return Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.UnixMilli(0)) }}
	}
	c := Clock{
		Wall: func() time.Time { return time.UnixMilli(1_700_000_000_000).Add(r.now) },
		Boot: func() time.Duration { return r.now },
	}
	if !r.real {
		c.Within = func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
			return ctx, func() {}
		}
	}
	return c
}

func (r *rig) gather(ctx context.Context, tick uint64, ms int64) []guard.Quote {
	if r.sources != nil {
		return r.sources(ctx, tick, ms)
	}
	quotes := make([]guard.Quote, 3)
	for i := range quotes {
		quotes[i] = guard.Quote{Source: fmt.Sprint("s", i), Published: ms, Received: ms, Err: "scripted"}
		if p := r.price(tick); p != "" {
			quotes[i].Price, quotes[i].Err = fixed.MustParse(p), ""
		}
	}
	return quotes
}

func (r *rig) ticks(n int) error {
	for range n {
		if r.live {
			time.Sleep(time.Second)
		}
		r.now += time.Second
		if err := r.loop.Step(context.Background()); err != nil {
			return err
		}
	}
	return nil
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// crash drops everything that is not in the folder.
func (r *rig) crash() { r.must(r.ledger.Close()) }

func (r *rig) records() (recs []*ledger.Record) {
	r.t.Helper()
	for rec, err := range ledger.Scan(r.dir, 0) {
		r.must(err)
		recs = append(recs, rec)
	}
	return recs
}

func (r *rig) bytes() string {
	r.t.Helper()
	names, err := filepath.Glob(filepath.Join(r.dir, "*.log"))
	r.must(err)
	var all strings.Builder
	for _, n := range names {
		b, err := os.ReadFile(n)
		r.must(err)
		all.Write(b)
	}
	return all.String()
}

// wave is a market that trades: it rises and falls, and is dead for three of every forty ticks.
func wave(tick uint64) string {
	if tick%40 > 36 {
		return ""
	}
	return []string{"100", "101", "103", "99.5", "98", "100.25"}[tick%6]
}

// replayed replays the ledger, and compares the result with the loop's own state.
func (r *rig) replayed() {
	r.t.Helper()
	var replayer replay.Replayer
	for _, rec := range r.records() {
		r.must(replayer.Apply(rec))
	}
	if !reflect.DeepEqual(replayer.State, r.loop.state) {
		r.t.Fatalf("replay gives\n%+v\nthe loop had\n%+v", replayer.State, r.loop.state)
	}
}

// market is a paper venue that outlives the process, on the rig's clock. Its account also holds a
// balance that is not ours. It fails the test when an order is sent twice, or when something is
// sold that is not ours. A fallback exit may leave again under its ID, if the venue never got it
// and would no longer take the first one.
type market struct {
	*paper.Venue
	t       testing.TB
	foreign fixed.Value
	now     func() time.Time
	sent    []venue.Order
}

// foreign is what the account holds besides ours, in base units.
const foreign = 5 * fixed.Value(fixed.Scale)

func (r *rig) withMarket(c paper.Config) *market {
	c.Now = func() time.Time { return r.clock().Wall() }
	r.market = &market{Venue: paper.New(c, foreign, fixed.MustParse("1000")), t: r.t, foreign: foreign, now: c.Now}
	return r.market
}

func (m *market) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	for _, before := range m.sent {
		again := o.Reason == reason.LedgerFailed && before.Expires < m.now().UnixMilli() && m.Query(ctx, before).Result == core.NotFound
		if before.ID == o.ID && !again {
			m.t.Fatalf("order %s was sent twice", o.ID)
		}
	}
	m.sent = append(m.sent, o)
	a := m.Venue.Do(ctx, o)
	m.ours() //nolint:contextcheck // whatever became of the order
	return a
}

// ours returns what the venue holds for us, in base units.
func (m *market) ours() fixed.Value {
	m.t.Helper()
	own := m.Account(context.Background()).Base - m.foreign
	if own < 0 {
		m.t.Fatalf("%s of what is not ours was sold", -own)
	}
	return own
}

// settled compares the ledger's books with the venue's, once no order is open.
func (r *rig) settled() {
	r.t.Helper()
	s, a := &r.loop.state, r.market.Account(context.Background())
	if s.Open != nil || s.Position.Qty != r.market.ours() || s.Cash != a.Quote {
		r.t.Fatalf("open %+v; the ledger says %s and %s of cash, the venue %s and %s", s.Open, s.Position.Qty, s.Cash, r.market.ours(), a.Quote)
	}
}

// breaks is a ledger that fails at commit number at from now on, and at all later ones. With kept,
// the failed record is on the disk nevertheless.
type breaks struct {
	Ledger
	at, count int
	kept      bool
}

func (b *breaks) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	if b.count++; b.count < b.at {
		return b.Ledger.Commit(kind, ms, epoch, body)
	}
	if b.kept && b.count == b.at {
		if _, err := b.Ledger.Commit(kind, ms, epoch, body); err != nil {
			return ledger.Receipt{}, err
		}
	}
	return ledger.Receipt{}, fmt.Errorf("%w: injected", ledger.ErrPoisoned)
}

// tear leaves a part of a record at the end of the ledger, as a crash during a write does.
func (r *rig) tear() {
	r.t.Helper()
	names, err := filepath.Glob(filepath.Join(r.dir, "*.log"))
	r.must(err)
	f, err := os.OpenFile(names[len(names)-1], os.O_APPEND|os.O_WRONLY, 0)
	r.must(err)
	_, err = f.WriteString(`{"v":1,"seq":7,"prev":"`)
	r.must(errors.Join(err, f.Close()))
}

// stride returns the step of a test that tries every record. With -short it tries every third one.
func stride() int {
	if testing.Short() {
		return 3
	}
	return 1
}

// Reporting is what these tests use of packages report and agent. Both import this package, so
// only the external test in reporting_test.go can provide it.
type Reporting struct {
	Tick    func(*TickEvent)
	Publish func(Status)
	Report  func(Status, v1alpha1.Phase) v1alpha1.Report
	Attest  func(*ledger.Ledger, *v1alpha1.Report, int64) error
	Metrics Metrics
	Addr    string // of the HTTP server
}

// NewReporting is set by reporting_test.go. The server responds only if serve is true.
var NewReporting func(t testing.TB, l lease.Leadership, led *ledger.Ledger, recovered *core.State, serve bool) Reporting

// record returns the record of this loop's last tick, with the state after its order.
func (r *rig) record() *core.Tick {
	e := &r.loop.last
	if e.Obs == nil {
		return &core.Tick{}
	}
	return new(core.NewTick(new(*e.Obs), &e.Verdicts, e.State, new(*e.Decision)))
}

type sourceStatus struct {
	Name, Why string
	OK        bool
}

// sourceStatus returns the sources as /statusz shows them.
func (r *rig) sourceStatus() []sourceStatus {
	r.t.Helper()
	response, err := http.Get("http://" + r.reporter.Addr + "/statusz")
	r.must(err)
	defer response.Body.Close()
	var status struct{ Sources []sourceStatus }
	r.must(json.NewDecoder(response.Body).Decode(&status))
	return status.Sources
}

// ledgerFailed reports whether err is a failed ledger write.
func ledgerFailed(err error) bool {
	halt, ok := errors.AsType[*HaltError](err)
	return ok && (halt.Reason == HaltCommitFailed || halt.Reason == HaltLedgerPoisoned)
}
