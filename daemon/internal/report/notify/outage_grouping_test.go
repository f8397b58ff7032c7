package notify

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// show gives the Notifier a tick and a report that have these problems.
func (r recorder) show(codes []string, now time.Time) {
	report := v1alpha1.Report{UnixMilli: now.UnixMilli(), Preflight: v1alpha1.PreflightPassed}
	tick := loop.TickEvent{Decision: &core.Decision{}, Obs: &core.Observation{}}
	for _, code := range codes {
		switch code {
		case "StopUnconfirmed":
			report.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking}
		case "BelowMinimum":
			report.Blocks = append(report.Blocks, v1alpha1.Block{Code: code, Kind: v1alpha1.BlockLimit})
		case "ExitPending":
			report.Position.ExitPending = true
		case "LateCandle":
			report.Problems = []v1alpha1.Problem{{Code: "NoCandles", Message: "the strategy gets no candles"}}
		case "ProbedStalePrices", "ProbedVenueUnavailable":
			report.Problems = []v1alpha1.Problem{{Code: strings.TrimPrefix(code, "Probed")}}
		case "StrategyDown":
			report.Problems = []v1alpha1.Problem{{Code: "StrategyDown", Message: "the strategy is down"}}
		case "ClockStep", "VenueUnreachable", "DiskLow":
			warning := core.Anomaly{Code: core.AnomalyCode(code)}
			tick.Decision.Facts.Warnings = append(tick.Decision.Facts.Warnings, warning)
			report.Blocks = append(report.Blocks, v1alpha1.Block{Code: "Warning"})
		default:
			report.Blocks = append(report.Blocks, v1alpha1.Block{Code: code})
		}
	}
	tick.State = &core.State{}
	r.Observer().Tick(&tick)
	r.announceProblems(&report, now)
}

func TestOutageIsAnnouncedOnceForEachDestination(t *testing.T) {
	// Agents a and b share a destination, and c has its own. Times are in seconds.
	type fault struct {
		agents, codes string
		from, to      int64
	}
	for name, c := range map[string]struct {
		faults []fault
		want   []string
	}{
		"maintenance": {
			[]fault{{"abc", "BalancesUnknown VenueUnreachable", 0, 360}, {"ab", "StopUnconfirmed", 15, 365},
				{"b", "MarketClosed", 360, 400}},
			[]string{"55 a problem StopUnconfirmed", "90 c problem BalancesUnknown",
				"360 c resolved BalancesUnknown", "400 a resolved StopUnconfirmed"},
		},
		"long candles": {
			[]fault{{"b", "StopUnconfirmed", 0, 900}, {"b", "StalePrices", 300, 900}, {"a", "LateCandle", 600, 910}},
			[]string{"40 b problem StopUnconfirmed", "600 a problem NoCandles", "900 b resolved StopUnconfirmed",
				"910 a resolved NoCandles"},
		},
		"after a delisting": {
			[]fault{{"a", "MarketClosed", 0, 999}, {"b", "StalePrices", 215, 300}, {"b", "MarketClosed", 500, 999}},
			[]string{"30 a problem MarketClosed", "245 b problem StalePrices", "300 b resolved StalePrices",
				"530 b problem MarketClosed"},
		},
		"a late probe, and a relapse": {
			[]fault{{"a", "StalePrices", 0, 600}, {"b", "StalePrices", 210, 400}, {"b", "MarketClosed", 485, 620}},
			[]string{"30 a problem StalePrices", "620 a resolved StalePrices"},
		},
		"a delisting that begins in an outage": {
			[]fault{{"ab", "StalePrices", 0, 100}, {"b", "MarketClosed", 50, 950}},
			[]string{"30 a problem StalePrices", "400 b problem MarketClosed", "950 b resolved MarketClosed"},
		},
		"between daily ticks": {
			[]fault{{"ab", "ProbedStalePrices", 0, 200}, {"a", "StalePrices", 100, 200},
				{"ab", "ProbedVenueUnavailable", 300, 400}},
			[]string{"0 a problem StalePrices", "200 a resolved StalePrices",
				"300 a problem VenueUnavailable", "400 a resolved VenueUnavailable"},
		},
		"a few slow responses": {[]fault{{"a", "BalancesUnknown VenueUnreachable", 0, 85}}, nil},
		"a wake":               {[]fault{{"ab", "ClockStep", 0, 900}, {"ab", "StalePrices", 0, 25}}, nil},
		"two in a row": {
			[]fault{{"ab", "StalePrices", 0, 60}, {"ab", "StalePrices", 120, 180}},
			[]string{"30 a problem StalePrices", "60 a resolved StalePrices",
				"150 a problem StalePrices", "180 a resolved StalePrices"},
		},
		"a limit that the outage hides": {
			[]fault{{"a", "BelowMinimum", 0, 100}, {"a", "StalePrices", 100, 200}, {"a", "BelowMinimum", 200, 999}},
			[]string{"30 a problem BelowMinimum", "130 a problem StalePrices", "200 a resolved StalePrices"},
		},
		"side effects": {
			[]fault{{"ab", "Reconciling", 0, 60}, {"a", "PreflightNotPassed", 0, 120}, {"b", "StrategyDown", 0, 999}},
			[]string{"30 a problem Reconciling", "60 a resolved Reconciling", "150 b problem StrategyDown"},
		},
		"graver problems": {
			[]fault{{"ab", "VenueUnreachable", 0, 999}, {"b", "Quarantined", 50, 999}, {"b", "DiskLow", 100, 999},
				{"ab", "StopUnconfirmed", 200, 999}, {"b", "ExitPending", 300, 999}},
			[]string{"50 b problem Quarantined", "90 a problem VenueUnreachable", "130 b problem DiskLow",
				"240 a problem StopUnconfirmed", "330 b problem ExitPending"},
		},
		"no all-clear during an exit": {
			[]fault{{"ab", "StopUnconfirmed", 0, 100}, {"a", "ExitPending", 100, 120}},
			[]string{"40 a problem StopUnconfirmed", "120 a resolved StopUnconfirmed"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			agents := []recorder{newRecorder(t), newRecorder(t), newRecorder(t)}
			agents[2].receivers[0].File = "other"
			for i, r := range agents {
				r.about.Agent = "abc"[i : i+1]
				r.shared = agents[0].shared
			}
			var got []string
			for second := int64(0); second < 999; second += 5 {
				for _, r := range agents {
					var codes []string
					for _, f := range c.faults {
						if strings.Contains(f.agents, r.about.Agent) && f.from <= second && second < f.to {
							codes = append(codes, strings.Fields(f.codes)...)
						}
					}
					r.show(codes, time.Unix(second, 0))
				}
				for _, r := range agents {
					for _, m := range r.take() {
						got = append(got, fmt.Sprintf("%d %s %s %s", second, m.Agent, m.Event, m.Reason))
					}
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestOutageOfManyMarketsNamesThemInOneMessage(t *testing.T) {
	shared := &Shared{}
	var agents []recorder
	for _, name := range []string{"delisted", "btc", "eth", "sol", "xrp"} {
		r := newRecorder(t)
		r.about.Agent = name
		r.shared = shared
		agents = append(agents, r)
	}
	var got []string
	for second := int64(0); second < 3*3600; second += 10 {
		for i, r := range agents {
			var codes []string
			if i == 0 {
				codes = []string{"MarketClosed"}
			} else if second >= 3600 && second < 2*3600 {
				codes = []string{"StalePrices"}
			}
			r.show(codes, time.Unix(second, 0))
		}
		for _, r := range agents {
			for _, m := range r.take() {
				_, others, _ := strings.Cut(m.Text, "also affects")
				got = append(got, fmt.Sprintf("%d %s %s%s", second, m.Agent, m.Event, others))
			}
		}
	}
	want := []string{"30 delisted problem", "3630 btc problem eth, sol, xrp.", "7200 btc resolved"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOutageOutlivesTheAgentThatAnnouncedIt(t *testing.T) {
	first := newRecorder(t)
	second := newRecorder(t)
	second.shared = first.shared
	for _, at := range []int64{0, 40} {
		first.show([]string{"StopUnconfirmed"}, time.Unix(at, 0))
		second.show([]string{"StalePrices"}, time.Unix(at, 0))
	}
	first.shared.leave(first.Notifier)
	second.show(nil, time.Unix(60, 0))
	second.expect("An earlier problem is over. " +
		"It was “The position may have no stop order, because the exchange does not confirm that the " +
		"order is still in place.”")
}
