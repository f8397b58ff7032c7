package loop_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

var errForbidden = apierrors.NewForbidden(schema.GroupResource{Resource: v1alpha1.RiskPolicyResource}, "default",
	errors.New("no Role"))

// desk is an agent under a RiskPolicy. It polls before each tick.
type desk struct {
	*agenttest.Agent
	poller *policy.Poller
	// stored is the API server's policy, or nil. Its response is err if that is set, and takes latency.
	stored  *v1alpha1.RiskPolicy
	err     error
	latency time.Duration
}

// newDesk returns a compliant agent that has not started. It trades on paper, and is judged as Live.
func newDesk(t *testing.T, required bool, spec ...string) *desk {
	d := &desk{Agent: agenttest.New(t, spec...), stored: &v1alpha1.RiskPolicy{Spec: v1alpha1.RiskPolicySpec{
		Allocations: []v1alpha1.Allocation{
			{Name: "test", Market: "ETH/USD", SecretRef: v1alpha1.SecretReference{Name: "kraken"}, Capital: "2000"},
		},
		Limits: v1alpha1.PolicyLimits{SlippageBpsLimit: new(int32(1000))},
	}}}
	d.stored.UID = "uid"
	d.stored.Generation = 1
	d.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	live := configtest.New(t, config.Machine{}, configtest.Live, `market: ETH/USD
economics: {tradeQuantity: "1"}
oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
venue: {kraken: {secretRef: {name: kraken}}}`)
	d.poller = policy.NewPoller(policy.Options{
		Get:      d.get,
		Agent:    live.Resource,
		Required: required,
		Now:      d.Clock.Elapsed,
		Wall:     d.Clock.Now,
		Log:      logr.Discard(),
	})
	d.Policy = d.poller
	d.Wait = func() { d.Clock.Advance(time.Second); d.poll() }
	return d
}

func (d *desk) get(context.Context) (*v1alpha1.RiskPolicy, error) {
	if d.Clock.Advance(d.latency); d.stored == nil && d.err == nil {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: v1alpha1.RiskPolicyResource}, "default")
	}
	return d.stored, d.err
}

func (d *desk) poll() { d.poller.Poll(context.Background()) }

func (d *desk) setSwitch(value string) {
	d.stored.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: value}
}

func (d *desk) expectVerdict(want v1alpha1.PolicyVerdict, message string) {
	d.T.Helper()
	if got := d.Report(v1alpha1.PhaseRunning).Policy; got.Verdict != want || !strings.Contains(got.Message, message) {
		d.T.Fatalf("expected the verdict %s with %q, found %+v", want, message, got)
	}
}

// expectNoBuy runs ticks that would otherwise buy, and checks their explanation.
func (d *desk) expectNoBuy(code reason.Code, why string) {
	d.T.Helper()
	sent := len(d.Market.Sent)
	d.Tick(8)
	last := d.LastTick()
	if len(d.Market.Sent) != sent || last.Blocked != code || !strings.Contains(explain.Tick(last), why) {
		d.T.Fatalf("expected no order because of %s (%s), found %+v and %s: %s",
			code, why, d.Market.Sent[sent:], last.Blocked, explain.Tick(last))
	}
}

func (d *desk) finish() {
	d.T.Helper()
	if found := d.Anomalies(0); len(found) > 0 {
		d.T.Errorf("expected no anomaly, found %v", found)
	}
	d.Stop()
	d.CheckReplay()
}

func TestFlattenSellsWithoutATickAndBlocksBuys(t *testing.T) {
	for _, risk := range []string{"{stopCheckInterval: 0s}", "{stopLossBps: 300, exchangeStop: true}"} {
		t.Run(risk, func(t *testing.T) {
			d := newDesk(t, false, "risk: "+risk)
			d.Start()
			d.Until("a position", 10, d.Holding)
			d.setSwitch("Flatten 7")
			d.poll()
			d.Idle(0)
			d.expectSold(reason.KillSwitch)
			if got := d.Report(v1alpha1.PhaseRunning).Policy; !got.Saw(d.stored) || !got.Restricts() {
				t.Errorf("expected a report of the change, found %+v", got)
			}
			d.expectNoBuy(reason.KillSwitch, explain.Reason(reason.KillSwitch))
			d.setSwitch("Off 7")
			d.Until("a new position", 10, d.Holding)
			d.finish()
		})
	}
}

func (d *desk) expectSold(why reason.Code) {
	d.T.Helper()
	if last := d.Market.Sent[len(d.Market.Sent)-1]; !d.Flat() || last.Reason != why {
		d.T.Fatalf("expected a sell for %s, found %+v", why, last)
	}
}

// expectKept runs a few ticks, which must not sell.
func (d *desk) expectKept() {
	d.T.Helper()
	d.poll()
	d.Idle(0)
	d.Tick(3)
	if !d.Holding() ||
		slices.ContainsFunc(d.Market.Sent, func(o venue.Order) bool { return o.Side == core.Sell && o.Trigger == 0 }) {
		d.T.Fatalf("expected the position to be kept, found %+v", d.Market.Sent)
	}
}

func TestOnlyAnOffThatNamesItsIncidentLiftsTheKillSwitch(t *testing.T) {
	for name, attempt := range map[string]func(*desk){
		"an apply without the annotation": func(d *desk) { d.stored.Annotations = nil },
		"a prune":                         func(d *desk) { d.stored = nil },
		"a new policy": func(d *desk) {
			d.stored.UID = "new"
			d.stored.Annotations = nil
		},
		"an old Off":                 func(d *desk) { d.setSwitch("Off 6") },
		"an old Pause, and its Off":  func(d *desk) { d.setSwitch("Pause 6"); d.Tick(1); d.setSwitch("Off 6") },
		"an Off without an incident": func(d *desk) { d.setSwitch("Off") },
		"a resume":                   func(d *desk) { d.stored = nil; d.Lease.Resume("m0,7") },
		"an edit": func(d *desk) {
			d.stored = nil
			d.Spec += "risk: {stopLossBps: 300}\n"
			d.Restart()
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t, false)
			policy := d.stored
			d.setSwitch("Pause 7")
			d.Start()
			d.Tick(1)
			attempt(d)
			d.expectNoBuy(reason.KillSwitch, "kill switch")
			got := d.Report(v1alpha1.PhaseRunning).Policy
			if got.KillSwitch != v1alpha1.KillSwitchPause || got.Incident != 7 {
				t.Errorf("expected a report of incident 7, found %+v", got)
			}
			d.stored = policy
			d.setSwitch("Off 9") // the daemon has missed an incident
			d.Until("a position", 10, d.Holding)
			d.finish()
		})
	}
}

func TestOnlyALaterPauseEndsAFlatten(t *testing.T) {
	d := newDesk(t, false)
	d.Start()
	for _, step := range [][2]string{
		{"Flatten 7", "Flatten"},
		{"Pause 6", "Flatten"},
		{"Pause 8", "Pause"},
		{"Flatten 7", "Flatten"},
	} {
		d.setSwitch(step[0])
		d.Tick(1)
		if got := d.Report(v1alpha1.PhaseRunning).Policy; string(got.KillSwitch) != step[1] || !got.Saw(d.stored) {
			t.Errorf("after %s: expected %s, found %+v", step[0], step[1], got)
		}
	}
	d.finish()
}

func TestOffFarAheadDoesNotLiftTheSwitchThatReplacedIt(t *testing.T) {
	d := newDesk(t, false)
	d.setSwitch("Off 9999999999")
	d.Start()
	d.Tick(1)
	d.setSwitch("Pause 7")
	d.Tick(1)
	d.setSwitch("Off 9999999999")
	d.expectNoBuy(reason.KillSwitch, "kill switch")
	d.setSwitch("Off 10000000000")
	d.Until("a position", 10, d.Holding)
	d.finish()
}

func TestKillSwitchWithoutAnIncidentIsLaterThanAnyOldOff(t *testing.T) {
	d := newDesk(t, false)
	old := fmt.Sprint("Off ", d.Clock.Now().Unix()-1)
	d.setSwitch("Pause")
	d.Start()
	d.Tick(1)
	d.setSwitch(old)
	d.expectNoBuy(reason.KillSwitch, "kill switch")
	d.setSwitch(fmt.Sprint("Off ", d.Report(v1alpha1.PhaseRunning).Policy.Incident))
	d.Until("a position", 10, d.Holding)
	d.finish()
}

func TestPolicyViolationSellsDependingOnWhatChanged(t *testing.T) {
	holder := func(t *testing.T, risk string) *desk {
		d := newDesk(t, false, withStrategy, "risk: "+risk)
		d.Strategy = &alwaysLong{}
		d.Start()
		d.Until("a position", 10, d.Holding)
		return d
	}
	tighten := func(d *desk) {
		d.stored.Generation = 2
		d.stored.Spec.Limits.StopLossBps = new(int32(200))
	}
	for _, risk := range []string{"{stopLossBps: 900}", "{stopLossBps: 900, exchangeStop: true}", "{}"} {
		t.Run("a tighter stop "+risk, func(t *testing.T) {
			d := holder(t, risk)
			tighten(d)
			d.expectKept()
			d.expectVerdict(v1alpha1.PolicyViolated, "stopLossBps")
			stop := d.State().Stop()
			if strings.Contains(risk, "exchangeStop") && (stop == nil || stop.Trigger < fixed.MustParse("96")) {
				t.Errorf("expected an exchange stop near 98, found %+v", stop)
			}
			d.Price = agenttest.At("97.9")
			d.Tick(1)
			d.expectSold(reason.StopLoss)
		})
	}
	t.Run("a lower ceiling for the day's amount", func(t *testing.T) {
		d := holder(t, "{}")
		d.stored.Generation = 2
		d.stored.Spec.Allocations[0].MaxLossPerDay = "1"
		d.Price = agenttest.At("97")
		d.expectKept()
		d.expectVerdict(v1alpha1.PolicyViolated, "maxLossPerDay")
	})
	t.Run("other sources", func(t *testing.T) {
		d := holder(t, "{stopLossBps: 300}")
		d.stored.Generation = 2
		d.stored.Spec.Limits.Exchanges = []v1alpha1.Exchange{"Binance"}
		d.expectKept()
		d.Price = agenttest.At("96")
		d.Tick(1)
		sell := d.Market.Sent[len(d.Market.Sent)-1]
		if sell.Reason != reason.StopLoss || sell.Reference.String() != "96" {
			t.Errorf("expected a stop-loss at the price of the agent's sources, found %+v", sell)
		}
	})
	t.Run("a typing error, and a restart", func(t *testing.T) {
		d := holder(t, "{stopLossBps: 300}")
		d.stored.Generation = 2
		d.stored.Spec.Allocations[0].Name = "tset"
		d.expectKept()
		d.Restart()
		d.expectKept()
		d.finish()
	})
	t.Run("the agent moves with the policy", func(t *testing.T) {
		d := holder(t, "{stopLossBps: 300}")
		tighten(d)
		d.expectKept()
		d.Spec = strings.Replace(d.Spec, "stopLossBps: 300", "stopLossBps: 200", 1)
		d.stored.Spec.Limits.StopLossBps = nil // the desk judges a fixed manifest, so this stands for compliance
		d.poll()
		d.Restart()
		d.expectKept()
		tighten(d) // now the policy comes second
		d.expectKept()
		d.finish()
	})
	t.Run("the agent widens its slippage", func(t *testing.T) {
		d := holder(t, "{emergencySlippageBps: 100}")
		d.stored.Generation = 2
		d.stored.Spec.Limits.EmergencySlippageBps = new(int32(100))
		d.expectKept()
		d.Spec = strings.Replace(d.Spec, "emergencySlippageBps: 100", "emergencySlippageBps: 1500", 1)
		d.Restart()
		d.Until("the sale", 10, d.Flat)
		if sell := d.Market.Sent[len(d.Market.Sent)-1]; sell.Limit.String() != "99" {
			t.Errorf("expected the limit 99, found %+v", sell)
		}
		d.finish()
	})
	t.Run("the agent loosens its stop", func(t *testing.T) {
		d := holder(t, "{stopLossBps: 200}")
		tighten(d)
		d.expectKept()
		d.Spec = strings.Replace(d.Spec, "stopLossBps: 200", "stopLossBps: 9000", 1)
		d.Restart()
		d.Until("the sale", 10, d.Flat)
		d.expectSold(reason.PolicyViolated)
		d.finish()
	})
}

func TestEditWhileARequiredPolicyIsPrunedIsTheAgentsMove(t *testing.T) {
	d := newDesk(t, true, withStrategy, "risk: {stopLossBps: 200}")
	d.Strategy = &alwaysLong{}
	d.Start()
	d.Until("a position", 10, d.Holding)
	pruned := d.stored
	d.stored = nil
	d.expectKept()
	d.Spec = strings.Replace(d.Spec, "stopLossBps: 200", "stopLossBps: 9000", 1)
	d.Restart()
	d.expectKept()
	d.stored = pruned
	d.stored.Spec.Limits.StopLossBps = new(int32(200)) // the desk judges a fixed manifest, so this stands for the edit
	d.Tick(1)
	d.expectSold(reason.PolicyViolated)
	d.finish()
}

func TestControlCommandIsDeliveredOnceAndLatchesUntilAResumeNamesIt(t *testing.T) {
	codes := map[controlcmd.Name]reason.Code{controlcmd.Pause: reason.Paused, controlcmd.Flatten: reason.Flatten}
	for given, code := range codes {
		t.Run(string(given), func(t *testing.T) {
			d := newDesk(t, false)
			d.Lease.Command.Verb = "5 " + string(given)
			d.Start()
			d.Tick(1)
			if got := d.Report(v1alpha1.PhaseRunning).Verb; got.Incident != "m1" || got.Serial != 5 || !got.Done {
				t.Errorf("expected the response to 5 and incident m1, found %+v", got)
			}
			for _, value := range []string{"", "4 resume m1", "6 resume m0"} {
				d.Lease.Command.Verb = value
				d.Restart()
				d.expectNoBuy(code, "")
			}
			d.Lease.Command.Verb = "7 resume m1"
			d.Until("a position", 10, d.Holding)
			d.Lease.Command.Verb = "5 " + string(given)
			d.Tick(1)
			if incident := d.State().Incident(); incident != "" {
				t.Errorf("expected an old annotation to do nothing, found incident %s", incident)
			}
			d.finish()
		})
	}
}

func TestHighestSerialDoesNotKeepOutAFlatten(t *testing.T) {
	d := newDesk(t, false)
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.Lease.Command.Verb = "4503599627370495 resume m0"
	d.Tick(1)
	blocks := d.Loop.Status().CurrentBlocks()
	if len(blocks) != 1 || !strings.Contains(blocks[0].Detail, "more than a day ahead") {
		t.Errorf("expected the serial to block buys, found %+v", blocks)
	}
	d.Lease.Command.Verb = fmt.Sprint(d.Clock.Now().Unix(), " flatten")
	d.Tick(1)
	d.expectSold(reason.Flatten)
	d.finish()
}

func TestMalformedControlCommandBlocksBuys(t *testing.T) {
	d := newDesk(t, false)
	d.Lease.Command.Verb = "flaten"
	d.Start()
	d.expectNoBuy(reason.Paused, "paused")
	d.finish()
}

func TestHaltedDaemonTakesAFlatten(t *testing.T) {
	d := newDesk(t, false)
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.Lease.Give(controlcmd.Halt, "audit")
	if err := d.Loop.Tick(t.Context()); err == nil || !d.Holding() || d.Loop.Delivers(d.Lease.Command) {
		t.Fatalf("expected a halt that keeps the position, found %v", err)
	}
	d.Lease.Give(controlcmd.Flatten, "")
	if !d.Loop.Delivers(d.Lease.Command) {
		t.Error("expected the flatten to wake the daemon")
	}
	d.Crash()
	d.Start()
	d.Until("the sale", 10, d.Flat)
	d.expectSold(reason.Flatten)
	d.expectNoBuy(reason.Flatten, "")
}

// realMarket is a venue whose bid does not follow the agent's sources.
type realMarket struct {
	*agenttest.Market
	bid fixed.Value
}

func (m realMarket) Bid(context.Context, fixed.Value) (fixed.Value, error) { return m.bid, nil }

// SetPrice ignores the sources once the market has a bid of its own.
func (m realMarket) SetPrice(bid, ask fixed.Value) {
	m.Market.SetPrice(cmp.Or(m.bid, bid), max(m.bid, ask))
}

// The agent buys at 100, and its sources then quote 99. A sell at that price would never fill in a
// market at 50, and would be booked far too low in one at 200.
func TestSellIgnoresPriceSourcesThatViolateThePolicy(t *testing.T) {
	for _, c := range []struct {
		allowed               []v1alpha1.Exchange
		bid, reference, limit string
	}{
		{[]v1alpha1.Exchange{"Binance"}, "50", "50", "49"},
		{[]v1alpha1.Exchange{"Binance"}, "200", "200", "196"},
		{[]v1alpha1.Exchange{"Binance"}, "0", "100", "85"}, // the bid is unknown, so the floor counts from the entry
		{[]v1alpha1.Exchange{"Bitstamp", "Coinbase", "Kraken"}, "0", "99", "97.02"},
	} {
		for when, run := range map[string]func(*desk){
			"at a tick":     func(d *desk) { d.Tick(1) },
			"between ticks": func(d *desk) { d.poll(); d.Idle(0) },
		} {
			for _, risk := range []string{"{}", "{stopLossBps: 300, exchangeStop: true}"} {
				t.Run(fmt.Sprint(c, when, risk), func(t *testing.T) {
					d := newDesk(t, false, "risk: "+risk)
					market := &realMarket{Market: d.Market}
					d.UseVenue(market)
					d.Start()
					d.Until("a position", 10, d.Holding)
					d.Price = agenttest.At("99")
					d.Tick(1)
					market.bid = fixed.MustParse(c.bid)
					market.SetPrice(0, 0)
					d.stored.Generation = 2
					d.stored.Spec.Limits.Exchanges = c.allowed
					d.setSwitch("Flatten")
					run(d)
					sell := d.Market.Sent[len(d.Market.Sent)-1]
					if !d.Flat() || sell.Reference.String() != c.reference || sell.Limit.String() != c.limit {
						t.Errorf("expected a sale at %s with the limit %s, found %+v and the position %s",
							c.reference, c.limit, sell, d.State().Position.Qty)
					}
					d.Market.CheckBooks()
					d.finish()
				})
			}
		}
	}
}

func TestWithoutTrustedPricesOrABidTheLimitStaysAtTheFloor(t *testing.T) {
	d := newDesk(t, false)
	d.UseVenue(unfilled{realMarket{Market: d.Market}})
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.stored.Generation = 2
	d.stored.Spec.Limits.Exchanges = []v1alpha1.Exchange{"Binance"}
	d.setSwitch("Flatten")
	d.Tick(12)
	var limits []string
	for _, o := range d.Market.Sent[1:] {
		limits = append(limits, o.Limit.String())
	}
	got := fmt.Sprint(slices.Compact(limits))
	want := "[85]"
	if got != want {
		t.Errorf("expected the limits %s, found %s", want, got)
	}
	d.Stop()
	d.CheckReplay()
}

// unfilled is a venue whose market is below the limit of every sell.
type unfilled struct{ realMarket }

func (m unfilled) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if o.Side == core.Sell {
		o.Reference = fixed.One
	}
	return m.Market.Do(ctx, o)
}

func TestRunActsOnAKillSwitchDuringALongInterval(t *testing.T) {
	d := newDesk(t, false, "risk: {stopCheckInterval: 0s}")
	d.Edit = func(c *config.Config) { c.Tick.Interval = time.Hour }
	d.Start()
	d.Until("a position", 10, d.Holding)
	<-d.poller.Changed()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	d.Loop.Observers = []loop.Observer{{Tick: func(*loop.TickEvent) { d.setSwitch("Flatten"); go d.poll() }}}
	d.OnNextOrder(core.Sell, func(core.Action) { cancel() })
	if d.Must(d.Loop.Run(ctx)); !d.Flat() || d.Steps()[0].Exit != reason.KillSwitch {
		t.Errorf("expected a step to sell, found %+v", d.Steps())
	}
}

func TestPauseKeepsThePositionAndItsStop(t *testing.T) {
	d := newDesk(t, false, "risk: {stopLossBps: 300}")
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.setSwitch("a typing error")
	if d.Tick(2); !d.Holding() {
		t.Fatalf("expected the position to be kept, found %+v", d.Market.Sent)
	}
	d.Price = agenttest.At("96")
	d.Until("the stop-loss", 1, d.Flat)
	d.expectNoBuy(reason.KillSwitch, "kill switch")
	d.finish()
}

func TestNoPolicyLiftsTheLimitsUnlessOneIsRequired(t *testing.T) {
	for _, required := range []bool{false, true} {
		d := newDesk(t, required)
		d.stored.Spec.Allocations = nil
		d.Start()
		d.expectNoBuy(reason.PolicyViolated, "violate the RiskPolicy")
		d.stored = nil
		if required {
			d.expectNoBuy(reason.PolicyRequired, "is required")
			d.expectVerdict(v1alpha1.PolicyRequired, "")
		} else {
			d.Until("a position", 1, d.Holding)
			d.expectVerdict(v1alpha1.PolicyAbsent, "")
		}
		d.finish()
	}
}

func TestUnreadablePolicyBlocksBuysAndNeitherCausesNorDelaysASell(t *testing.T) {
	d := newDesk(t, false, "risk: {stopLossBps: 300}")
	d.err = errForbidden
	d.Start()
	d.expectNoBuy(reason.PolicyUnreadable, "can't be read")
	d.err = nil
	d.Until("a position", 1, d.Holding)
	d.err = errForbidden
	d.Clock.Advance(policy.Validity)
	if d.Tick(2); !d.Holding() {
		t.Fatalf("expected the position to be kept, found %+v", d.Market.Sent)
	}
	d.expectVerdict(v1alpha1.PolicyUnreadable, "forbidden")
	d.Price = agenttest.At("96")
	d.Until("the stop-loss", 1, d.Flat)
	d.expectNoBuy(reason.PolicyUnreadable, "can't be read")
	d.finish()
}

// TestNoBuyOutlivesTheCopyOfThePolicy checks that no buy executes later than 30 s after the policy
// was last read.
func TestNoBuyOutlivesTheCopyOfThePolicy(t *testing.T) {
	d := newDesk(t, false)
	d.Edit = func(c *config.Config) { c.Tick.Deadline = time.Minute }
	d.Start()
	sent := d.Clock.Now()
	d.latency = 4 * time.Second // it counts against the copy
	d.poll()
	d.latency = 0
	d.err = errForbidden
	d.Until("a position", 10, d.Holding)
	got := d.Market.Sent[0].Expires
	want := sent.Add(policy.Validity).UnixMilli()
	if got != want {
		t.Errorf("expected the buy to expire at %d, found %d", want, got)
	}
	d.finish()
}

func TestRecordedBuyIsDroppedIfThePolicyExpiresOrChanges(t *testing.T) {
	for name, meanwhile := range map[string]func(*desk){
		"expires": func(d *desk) { d.err = errForbidden; d.Clock.Advance(policy.Validity) },
		"changes": func(d *desk) { d.setSwitch("Pause"); d.poll() },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t, false)
			d.Edit = func(c *config.Config) { c.Tick.Deadline = time.Minute }
			d.Start()
			d.OnNextOrder(core.Buy, func(core.Action) { meanwhile(d) })
			d.Tick(10)
			out := d.Outcomes()
			if len(d.Market.Sent) > 0 || len(out) != 1 || !strings.Contains(out[0].Reason, "RiskPolicy") {
				t.Errorf("expected one buy that was not submitted, found %+v", out)
			}
			d.finish()
		})
	}
}

func TestEachChangeOfThePolicyIsRecordedOnceAndSnapshotsRepeatIt(t *testing.T) {
	d := newDesk(t, false)
	d.setSwitch("Pause 7")
	d.Start()
	d.Tick(11)
	d.Restart() // from a snapshot
	d.Tick(1)
	want := &core.Policy{
		UID:        "uid",
		Generation: 1,
		KillSwitch: "Pause",
		Incident:   7,
		Verdict:    core.PolicyCompliant,
		Limits:     core.PolicyLimits{SlippageBps: new(int32(1000))},
		Allocation: core.PolicyAllocation{Market: "ETH/USD", Secret: "kraken", Capital: 2 * d.State().Capital},
	}
	c := d.Commands()
	if len(c) != 1 || d.Records()[1].Kind != ledger.KindCommand || !reflect.DeepEqual(c[0].Policy, want) {
		t.Errorf("expected one record of %+v before the first tick, found %+v", want, c)
	}
	if got := d.State().Policy; !reflect.DeepEqual(got, want) {
		t.Errorf("expected %+v after the restart, found %+v", want, got)
	}
	d.finish()
}

func TestVerdictDoesNotOutliveItsConfiguration(t *testing.T) {
	d := newDesk(t, false)
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.stored.Spec.Allocations = nil
	d.poll()
	d.Must(d.Loop.Between(t.Context())) // records the violation
	d.expectVerdict(v1alpha1.PolicyViolated, "the RiskPolicy requires a name with an allocation")
	d.Stop()
	d.Spec += "risk: {stopLossBps: 300}\n"
	d.Policy = policy.NewPoller(policy.Options{
		Agent: &v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive}},
	})
	d.Start()
	if d.Tick(1); !d.Holding() {
		t.Errorf("expected the position to be kept, found %+v", d.Market.Sent)
	}
	d.expectVerdict(v1alpha1.PolicyUnreadable, "no recent response")
	d.finish()
}

// newPaperPoller gives the desk the poller of a Paper daemon that has just started.
func (d *desk) newPaperPoller() {
	agent := configtest.Resource(configtest.Manifest("market: ETH/USD", `economics: {capital: "2000"}`))
	d.poller = policy.NewPoller(policy.Options{Get: d.get, Agent: agent, Now: d.Clock.Elapsed, Wall: d.Clock.Now})
	d.Policy = d.poller
}

func TestPaperAgentWithoutAnAllocationIsNeverBlocked(t *testing.T) {
	for _, err := range []error{nil, errForbidden} {
		d := newDesk(t, false)
		d.newPaperPoller()
		d.stored.Spec.Allocations = nil
		d.setSwitch("Flatten 7")
		d.err = err
		d.Start()
		d.Until("a position", 10, d.Holding)
		if got := d.Report(v1alpha1.PhaseRunning).Policy; got != nil || len(d.Commands()) > 0 {
			t.Errorf("%v: expected no report or record of a policy, found %+v and %+v", err, got, d.Commands())
		}
		d.finish()
	}
}

func TestAllocationBindsAPaperAgent(t *testing.T) {
	d := newDesk(t, false)
	d.newPaperPoller()
	d.Start()
	d.Until("a position", 10, d.Holding)
	d.expectVerdict(v1alpha1.PolicyCompliant, "") // although it lacks the allocation's Secret
	d.setSwitch("Flatten 7")
	d.poll()
	d.Idle(0)
	d.expectSold(reason.KillSwitch)

	d.newPaperPoller()
	d.err = errForbidden
	d.Restart()
	d.expectVerdict(v1alpha1.PolicyUnreadable, "")

	d.err = nil
	d.stored.Spec.Allocations = nil
	d.expectNoBuy(reason.KillSwitch, "")
	d.setSwitch("Off 7")
	d.Until("a new position", 10, d.Holding)
	d.finish()
}
