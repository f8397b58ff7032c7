package binance_test

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
)

// withoutStopLoss buys about 150 USDT of ETH at 2,000. The drawdown limit of 60 USDT is reached at
// about 1,200, which is twice as far as Binance accepts a stop order.
const withoutStopLoss = `
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}
risk: {maxLossPerDay: "150", maxTotalLoss: "500", maxDrawdownBps: 600, exchangeStop: null}
`

// longFromThirdTick is a strategy that waits for two ticks, and then always wants a position.
type longFromThirdTick struct{}

func (longFromThirdTick) WantsHistory() bool { return false }

func (longFromThirdTick) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Tick < 3 {
		return core.Proposal{Want: core.Keep}
	}
	return core.Proposal{Want: core.Long}
}

// newBandedAgent returns an agent that has not started, in a market with Binance's usual price band.
func newBandedAgent(t *testing.T, spec string) (*market, *venuetest.Venue) {
	m := newMarket(t)
	m.With(func(s *state) { s.SellFloor = val("0.8") })
	v := m.agent()
	v.Spec += withoutStopLoss + spec + "\n"
	v.Strategy = longFromThirdTick{}
	return m, v
}

// expectHeldWithoutStop checks that the agent keeps its position, raises no anomaly, and reports that
// it does without an exchange stop.
func expectHeldWithoutStop(t *testing.T, v *venuetest.Venue) {
	t.Helper()
	s := v.State()
	if !v.Holding() || s.Exit != "" || s.Open != nil || s.Quarantine.Active || len(v.Anomalies(0)) > 0 {
		t.Fatalf("want a position with no order and no anomaly, got %s, the exit %q, the order %+v and %v",
			s.Position.Qty, s.Exit, s.Open, v.Anomalies(0))
	}
	want := v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone, Skipped: true}
	if got := v.Report(v1alpha1.PhaseRunning).ExchangeStop; got == nil || *got != want {
		t.Errorf("want the exchange stop %#v, got %#v", want, got)
	}
}

func stopsTried(v *venuetest.Venue) (n int) {
	for _, step := range v.Steps() {
		if step.Act != nil && step.Act.Trigger > 0 {
			n++
		}
	}
	return n
}

func TestOptionalStopThatBinanceRefusesBlocksNoBuy(t *testing.T) {
	for name, c := range map[string]struct {
		spec   string
		change func(*state)
	}{
		"below the price band":    {"", func(*state) {}},
		"below the minimum order": {"risk: {maxDrawdownBps: 1460}", func(s *state) { s.SellFloor = 0 }},
		"no price reaches it":     {"risk: {maxDrawdownBps: 2000}", func(*state) {}},
		"no stop-limit orders":    {"risk: {maxDrawdownBps: 200}", func(s *state) { s.NoStops = true }},
		"a higher average price":  {"risk: {maxDrawdownBps: 280}", func(s *state) { s.Average = val("2100") }},
	} {
		t.Run(name, func(t *testing.T) {
			m, v := newBandedAgent(t, c.spec)
			m.With(c.change)
			v.Start()
			v.Until("a position", 6, v.Holding)
			v.Tick(4) // a rejection is final after 10 s
			expectHeldWithoutStop(t, v)
			if got := v.Report(v1alpha1.PhaseRunning); got.Preflight == v1alpha1.PreflightFailed ||
				strings.Contains(got.PreflightFindings, "exchange stop") {
				t.Errorf("want no finding about the exchange stop, got %s", got.PreflightFindings)
			}

			tried := stopsTried(v)
			v.Idle(time.Minute)
			v.Stop()
			v.Start()
			v.Tick(4)
			expectHeldWithoutStop(t, v)
			if got := stopsTried(v); got != tried {
				t.Errorf("want no more than the first %d tries of a stop, got %d", tried, got)
			}
			v.CheckReplay()
		})
	}
}

func TestOptionalStopIsPlacedOnceThePriceIsNearEnough(t *testing.T) {
	_, v := newBandedAgent(t, "")
	v.Start()
	v.Until("a position", 6, v.Holding)
	v.Move(7000)
	v.Until("an exchange stop", 2, v.Protected)
	if got := v.Report(v1alpha1.PhaseRunning).ExchangeStop; !got.Working() || got.Skipped {
		t.Errorf("want a working stop in the report, got %#v", got)
	}
	v.CheckReplay()
}

// Binance measures its band from an average price, which lags a fall. So it rejects a stop that has
// only just come within the band of the current price.
func TestOptionalStopThatIsRejectedAfterAFallSellsNothing(t *testing.T) {
	m, v := newBandedAgent(t, "")
	v.Start()
	v.Until("a position", 6, v.Holding)
	m.With(func(s *state) { s.Average = val("1600") })
	v.Move(7400)
	v.Tick(5)
	expectHeldWithoutStop(t, v)
	if stopsTried(v) == 0 {
		t.Fatal("want a rejected stop, got none")
	}

	m.With(func(s *state) { s.Average = 0 })
	v.Move(6500)
	v.Until("an exchange stop", 2, v.Protected)
	v.CheckReplay()
}

func TestPositionWithoutItsOptionalStopIsSoldAtTheDrawdownLimit(t *testing.T) {
	_, v := newBandedAgent(t, "")
	v.Start()
	v.Until("a position", 6, v.Holding)
	v.Move(5900)
	v.Until("a sale", 4, v.Flat)
	v.CheckQuarantine(core.RiskHalted)
}

func TestRequiredStopThatBinanceRefusesNamesItsLimit(t *testing.T) {
	for spec, want := range map[string]string{
		"risk: {exchangeStop: true}": "lower risk.maxDrawdownBps, or set risk.exchangeStop: false",
		"risk: {stopLossBps: 2500}":  "set risk.stopLossBps below 1992, or set risk.exchangeStop: false",
		"risk: {stopLossBps: 9000}":  "lower risk.maxDrawdownBps, or set risk.exchangeStop: false",
		"risk: {stopLossBps: 2800, trailingStopBps: 2500}": "set risk.trailingStopBps below 1992, " +
			"or set risk.exchangeStop: false",
	} {
		t.Run(spec, func(t *testing.T) {
			// The preflight finds it at the start, and a tick if the band narrows later.
			for _, code := range []reason.Code{reason.PreflightNotPassed, reason.StopTooWide} {
				m, v := newBandedAgent(t, spec)
				if code == reason.StopTooWide {
					m.With(func(s *state) { s.SellFloor = 0 })
				}
				v.Start()
				v.Tick(1)
				m.With(func(s *state) { s.SellFloor = val("0.8") })
				m.clock.Advance(time.Minute)
				v.Tick(6)
				report := v.Report(v1alpha1.PhaseRunning)
				got := report.Blocked()
				if got.Code != string(code) || !strings.Contains(got.String(), want) || len(m.books().Orders) > 0 {
					t.Errorf("want no order, and %s with the advice %q, got %s: %s", code, want, got.Code, got)
				}
			}
		})
	}
}

// requiresStop is a RiskPolicy that requires an exchange stop.
type requiresStop struct{}

func (requiresStop) Changed() <-chan struct{} { return nil }

func (requiresStop) Latest() riskpolicy.Copy {
	policy := &core.Policy{Verdict: core.PolicyCompliant, Limits: core.PolicyLimits{RequireExchangeStop: true}}
	return riskpolicy.Copy{Policy: policy, Expires: math.MaxInt64}
}

// Only the preflight can find that a market has no stop orders, and it first runs before the policy is
// recorded.
func TestPolicyMakesTheStopRequiredFromTheFirstPreflight(t *testing.T) {
	m, v := newBandedAgent(t, "risk: {maxDrawdownBps: 200}")
	m.With(func(s *state) { s.NoStops = true })
	v.Policy = requiresStop{}
	v.Start()
	v.Tick(6)
	report := v.Report(v1alpha1.PhaseRunning)
	got := report.Blocked().String()
	if !strings.Contains(got, "no stop-limit orders") || strings.Contains(got, "exchangeStop: false") {
		t.Errorf("want the cause, and no advice that the policy forbids, got %s", got)
	}
	if orders := m.books().Orders; len(orders) > 0 {
		t.Errorf("want no order, got %+v", orders)
	}
}
