package dashboard

import (
	"fmt"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

var noon = time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC)

// holding returns an agent that paid 148 USD for coins that were worth 141 USD some time ago.
func holding(age time.Duration) report.Status {
	return report.Status{
		Name: "eth", Market: "ETH/USD", Equity: "488", Price: report.Price{Value: "2256", Time: noon.Add(-age)},
		Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true,
			Position: v1alpha1.PositionReport{
				Quantity: "0.0625", Cost: "148", Value: "141", PnL: "-12", PnLToday: "-9",
				MarkTime: metav1.NewTime(noon.Add(-age)),
			},
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "20", MaxTotalLoss: "100", LostInDay: "2", LostInTotal: "5", Reserved: "12", Left: "6",
			},
		},
	}
}

func TestMoneyIsAtTheMarkAndNamesItsAge(t *testing.T) {
	want := &money{
		Currency: "USD",
		Equity:   "488",
		Facts:    []fact{{"Today", "-9", ""}, {"Since start", "-12", ""}, {"Invested", "141", ""}},
		Note:     "Valued at a price that is 5 min old. A price gap can cost all that is invested.",
		Bars: []bar{
			{"Daily loss limit", "2 of 20 USD used", "", 10, 70},
			{"Total loss limit", "5 of 100 USD used", "", 5, 17},
		},
		AtRisk: "If sold as planned, open trades lose at most 12 USD",
	}
	p := New(Options{Market: "ETH/USD"})
	if diff := gocmp.Diff(want, p.contents(new(holding(5*time.Minute)), noon).Money); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	if got := p.contents(new(holding(time.Minute)), noon).Money; strings.Contains(got.Note, "old") {
		t.Errorf("want no age up to a minute, got %+v", got)
	}
}

func TestMoneyOfAnAgentThatIsNotReadyIsUnknown(t *testing.T) {
	s := holding(0)
	s.NotReady.Code = status.Halted
	got := New(Options{Market: "ETH/USD"}).contents(&s, noon).Money
	if got.Equity != "unknown" || got.Facts[2].Value != "unknown" || got.Bars != nil {
		t.Errorf("want unknown amounts and no bars, got %+v", got)
	}
}

func TestBarsNeverExceedTheirLimit(t *testing.T) {
	for lost, want := range map[string]string{"15": "75 100 ", "25": "100 100 bad", "-45": "0 60 "} {
		s := holding(0)
		s.Report.Losses.LostInDay = lost
		b := New(Options{}).contents(&s, noon).Money.Bars[0]
		if got := fmt.Sprintf("%v %v %s", b.Used, b.AtRisk, b.Level); got != want {
			t.Errorf("%s lost: want %q, got %q", lost, want, got)
		}
	}
}

func TestOneMarketsGainDoesNotHideTheLossOfAnother(t *testing.T) {
	loser, winner := holding(0), holding(0)
	loser.Report.Losses.LostInTotal = "54.95"
	winner.Report.Losses.LostInTotal = "-90.66"
	const want = "54.95 of 200 USD used"
	if got := moneyOf(new(report.Summarize([]report.Status{loser, winner})), noon).Bars[1].Text; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestOverviewNamesFailedSources(t *testing.T) {
	s := holding(0)
	s.Sources = []report.Source{{Name: "kraken", OK: true}, {Name: "pyth"}, {Name: "coinbase"}}
	const want = "No usable price from pyth and coinbase."
	if got := rowOf("", &report.Summarize([]report.Status{s}).Agents[0], noon).Note; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestTimesAreInTheZoneOfTheReader(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"by 11:53:04 UTC, or 00:00 UTC.":        "by 12:53:04 CET, or 01:00 CET.",
		"until 23:30 UTC on 2 Mar":              "until 00:30 CET on 3 Mar",
		"since 1 Jul 12:47 UTC: no reply":       "since 1 Jul 14:47 CEST: no reply",
		"before 2 Mar 23:00:05 UTC":             "before 3 Mar 00:00:05 CET",
		"on 2 Mar at 23:00 UTC":                 "on 3 Mar at 00:00 CET",
		"until 2025-12-31 23:15 UTC":            "until 2026-01-01 00:15 CET",
		"from 2025-07-01 10:00:00 UTC":          "from 2025-07-01 12:00:00 CEST",
		"“ruling at 14:00 UTC” until 14:00 UTC": "“ruling at 14:00 UTC” until 15:00 CET",
		"at 99:99 UTC":                          "at 99:99 UTC",
	} {
		if got := localTimes(text, noon.In(berlin)); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
