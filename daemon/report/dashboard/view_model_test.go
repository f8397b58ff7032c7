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
	"github.com/taudaemon/taudaemon/daemon/report"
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
