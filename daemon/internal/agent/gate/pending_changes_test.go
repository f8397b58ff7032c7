package gate_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// pod is an agent whose operator is down, with its resource in the API server.
type pod struct {
	*agenttest.Agent
	resource lease.Resource
	err      error
	reads    int
}

func newPod(t *testing.T) *pod {
	p := &pod{Agent: agenttest.New(t)}
	p.GateInputs.Resource = func(context.Context) (*lease.Resource, error) {
		p.reads++
		return &p.resource, p.err
	}
	return p
}

func (p *pod) annotate(command string) {
	p.resource.Annotations = map[string]string{v1alpha1.AnnotationVerb: command}
}

func TestUndeliveredChangeBlocksBuysUntilItIsGone(t *testing.T) {
	pending := func(detail string) core.Block { return core.Block{Code: reason.ChangePending, Detail: detail} }
	unread := func(detail string) core.Block { return core.Block{Code: reason.ResourceUnreadable, Detail: detail} }
	for block, change := range map[core.Block]func(*pod){
		pending("the agent is being deleted"):      func(p *pod) { p.resource.DeletionTimestamp = &metav1.Time{} },
		pending("spec.suspend is true"):            func(p *pod) { p.resource.Spec.Suspend = true },
		pending("the agent's manifest was edited"): func(p *pod) { p.resource.Generation++ },
		pending("the agent was given a command"):   func(p *pod) { p.annotate("1700000000 pause") },
		pending("the agent was deleted"): func(p *pod) {
			p.err = apierrors.NewNotFound(schema.GroupResource{}, "eth")
		},
		unread("the daemon's Role does not let it get its TauDaemon"): func(p *pod) {
			p.err = apierrors.NewForbidden(schema.GroupResource{}, "eth", errors.New("no rule"))
		},
		unread("context deadline exceeded"): func(p *pod) { p.err = context.DeadlineExceeded },
	} {
		t.Run(block.Detail, func(t *testing.T) {
			p := newPod(t)
			change(p)
			p.Start()
			p.Tick(20)
			type result struct {
				Holding         bool
				Outcomes, Reads int
				Blocks          []core.Block
				Anomalies       []core.AnomalyCode
			}
			// One read stops the buy, and then there is one every five seconds.
			want := result{Outcomes: 1, Reads: 5, Blocks: []core.Block{block}}
			got := result{p.Holding(), len(p.Outcomes()), p.reads, p.LastTick().Obs.Blocks, p.Anomalies(0)}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}

			p.err = errors.New("connection refused")
			p.Tick(10)
			if n := len(p.Outcomes()); n != 1 {
				t.Errorf("want no new order while the resource can't be read, got %d orders", n)
			}
			p.resource = lease.Resource{}
			p.err = nil
			p.Until("a buy", 6, p.Holding)
			p.CheckReplay()
		})
	}
}

func TestDeliveredChangeBlocksNoBuy(t *testing.T) {
	p := newPod(t)
	p.resource.Generation = 7
	p.Lease.Command.Generation = 7
	p.Lease.Give(controlcmd.Resume, "q1")
	p.annotate(p.Lease.Command.Verb)
	p.Start()
	p.Until("a buy", 5, p.Holding)
	if p.reads != 1 {
		t.Errorf("want one read for the buy, got %d", p.reads)
	}
}

// Without an operator, the plugin gives the annotation's command to the pod too.
func TestCommandThatCameAnotherWayBlocksNoBuy(t *testing.T) {
	p := newPod(t)
	p.Lease.Give(controlcmd.Pause, "")
	p.Start()
	p.Tick(1)
	p.Lease.Resume(p.State().Incident())
	p.annotate(p.Lease.Command.Verb)
	p.Tick(1)
	p.Lease.Command.Verb = ""
	p.Price = agenttest.At("103")
	p.Until("the sale", 60, p.Flat)
	p.Until("the next buy", 60, p.Holding)
}

func TestChangeThatArrivesDuringTheTickStopsItsBuy(t *testing.T) {
	for name, deliver := range map[string]func(*pod){
		"a ban":            func(p *pod) { p.Lease.Command.ReduceOnly = true },
		"a mistyped pause": func(p *pod) { p.annotate("pause") },
		"a pause": func(p *pod) {
			p.Lease.Give(controlcmd.Pause, "")
			p.annotate(p.Lease.Command.Verb)
		},
	} {
		p := newPod(t)
		p.GateInputs.Resource = func(context.Context) (*lease.Resource, error) {
			deliver(p)
			return &p.resource, nil
		}
		p.Start()
		p.Until("an order", 5, func() bool { return len(p.Outcomes()) > 0 })
		if got := p.Outcomes()[0]; !got.NotSent {
			t.Errorf("%s: want an unsent buy, got %+v", name, got)
		}
	}
}

func TestOperatorsBanReplacesThePendingChange(t *testing.T) {
	p := newPod(t)
	p.resource.Spec.Suspend = true
	p.Start()
	p.Tick(5)
	p.Lease.Command.ReduceOnly = true
	p.reads = 0
	p.Tick(10)
	want := []core.Block{{Code: reason.ReduceOnly}}
	if diff := cmp.Diff(want, p.LastTick().Obs.Blocks); diff != "" || p.reads != 0 {
		t.Errorf("want no read, got %d; blocks -want +got:\n%s", p.reads, diff)
	}
}

func TestPendingChangeEndsBetweenTicks(t *testing.T) {
	p := newPod(t)
	p.resource.Generation++
	p.Start()
	p.Tick(5)
	p.Lease.Command.Generation++
	p.Idle(time.Minute)
	if blocks := p.Loop.Status().CurrentBlocks(); len(blocks) != 0 {
		t.Errorf("want no block, got %v", blocks)
	}
}

func TestOneFailedReadDelaysTheBuyOnlyBriefly(t *testing.T) {
	p := newPod(t)
	p.err = errors.New("too many requests")
	p.Start()
	p.Until("an order", 5, func() bool { return len(p.Outcomes()) > 0 })
	const want = "the agent's resource can't be read: too many requests"
	if got := p.Outcomes()[0]; !got.NotSent || !strings.Contains(got.Reason, want) {
		t.Errorf("want an unsent buy with the reason %q, got %+v", want, got)
	}
	p.err = nil
	p.Until("a buy", 3, p.Holding)
	if got := p.Anomalies(0); len(got) != 0 {
		t.Errorf("want no anomaly, got %v", got)
	}
}

const day = 24 * time.Hour

// dailyLong is a strategy that wants long, and the source of its daily candles.
type dailyLong struct {
	clock  *agenttest.Clock
	lastMS int64
	asked  int
}

func (*dailyLong) WantsHistory() bool { return false }

func (d *dailyLong) Ask(context.Context, *strategy.Request) core.Proposal {
	d.asked++
	return core.Proposal{Want: core.Long}
}

func (*dailyLong) Arrived() <-chan struct{} { return nil }

func (d *dailyLong) Ready() bool { return d.newestMS() > d.lastMS }

func (d *dailyLong) newestMS() int64 { return d.clock.Now().Truncate(day).Add(-day).UnixMilli() }

func (d *dailyLong) Closed(int64) (closed []candle.Candle, stale bool, err error) {
	const price = 100 * fixed.One
	if d.Ready() {
		d.lastMS = d.newestMS()
		closed = []candle.Candle{{MS: d.lastMS, Open: price, High: price, Low: price, Close: price}}
	}
	return closed, false, nil
}

func TestDailySignalWaitsForTheEndOfTheBlock(t *testing.T) {
	for name, fault := range map[string]func(*pod){
		"an edit":   func(p *pod) { p.resource.Generation++ },
		"an outage": func(p *pod) { p.err = errors.New("connection refused") },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			p.Spec += "market: ETH/USD\ntick: {interval: 24h}\n" +
				"strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}, history: 1, candles: Kraken}\n"
			daily := &dailyLong{clock: p.Clock}
			p.Strategy = daily
			p.NewCandles = func(*config.Config, *core.State) proposal.Candles { return daily }
			p.Start()
			p.Clock.Advance(p.Clock.Now().Truncate(day).Add(day).Sub(p.Clock.Now()))
			fault(p)
			p.Tick(1)
			p.Idle(time.Hour)
			if got := p.Outcomes(); len(got) != 1 || !got[0].NotSent {
				t.Fatalf("want one unsent buy, got %+v", got)
			}
			p.Lease.Command.Generation = p.resource.Generation
			p.err = nil
			p.Idle(time.Minute)
			if !p.Holding() || daily.asked != 1 {
				t.Errorf("want a buy from one request, got %d requests and %+v", daily.asked, p.Outcomes())
			}
			p.CheckReplay()
		})
	}
}

func TestExitNeverReadsTheResource(t *testing.T) {
	p := newPod(t)
	p.Start()
	p.Until("a buy", 5, p.Holding)
	p.resource.Spec.Suspend = true
	p.reads = 0
	p.Price = agenttest.At("103")
	p.Until("the sale", 60, p.Flat)
	if p.reads != 0 {
		t.Errorf("want no read, got %d", p.reads)
	}
}

// The read before a buy leaves it a quarter of the tick's remaining time. A later read has half of the deadline.
func TestReadsHaveAShareOfTheTicksDeadline(t *testing.T) {
	p := newPod(t)
	p.Spec += "tick: {deadline: 1s}\n"
	var latest time.Duration
	var timeouts []time.Duration
	p.Time.Within = func(ctx context.Context, timeout time.Duration) (context.Context, context.CancelFunc) {
		latest = timeout
		return ctx, func() {}
	}
	p.GateInputs.Resource = func(context.Context) (*lease.Resource, error) {
		timeouts = append(timeouts, latest)
		return nil, context.DeadlineExceeded
	}
	p.Start()
	p.Price = func(uint64) string {
		p.Clock.Advance(200 * time.Millisecond)
		return "100"
	}
	p.Until("the second read", 5, func() bool { return len(timeouts) == 2 })
	if diff := cmp.Diff([]time.Duration{600 * time.Millisecond, 500 * time.Millisecond}, timeouts); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
