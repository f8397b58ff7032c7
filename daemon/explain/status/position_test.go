package status_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestAgeIsNamedBeyondAMinute(t *testing.T) {
	for age, want := range map[time.Duration]string{
		-time.Hour: "", time.Minute: "", time.Minute + time.Second: "1 min old", 2*time.Hour - 1: "119 min old",
		2 * time.Hour: "2 h old", 48*time.Hour - 1: "47 h old", 48 * time.Hour: "2 days old",
	} {
		if got := status.Age(noon.Add(-age), noon); got != want {
			t.Errorf("%v: want %q, got %q", age, want, got)
		}
	}
	restarted := &v1alpha1.PositionReport{Cost: "10", Value: "9"}
	const want = "at a price that is from before the daemon's start"
	if got := status.OldPrice(restarted, noon); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	if got := status.OldPrice(&v1alpha1.PositionReport{Value: "0"}, noon); got != "" {
		t.Errorf("want no age for cash, got %q", got)
	}
}

func TestOpenResultHasItsSignAndShare(t *testing.T) {
	for value, want := range map[string]string{
		"96": "-4 USD (-4 %)", "100": "0 USD (0 %)", "112.345": "+12.35 USD (+12.35 %)", "unknown": "", "": "",
	} {
		got := status.OpenResult(explain.UnitsOf("ETH/USD"), &v1alpha1.PositionReport{Cost: "100", Value: value})
		if got != want {
			t.Errorf("a value of %q: want %q, got %q", value, want, got)
		}
	}
}

func TestTermsNameTheWorstCase(t *testing.T) {
	const buy = "That is 2 ETH at about 100 USD (at most 101 USD). "
	const gap = " It can lose up to 14 USD, or its whole cost if the price jumps past the stop."
	for levels, want := range map[[2]string]string{
		{"95", "120"}: buy + "Its stop is 95 USD, and its target 120 USD." + gap,
		{"95", ""}:    buy + "Its stop is 95 USD." + gap,
		{"", "120"}:   buy + "It has no stop, and its target is 120 USD. It can lose up to 14 USD.",
		{"", ""}:      buy + "It has no stop. It can lose up to 14 USD.",
	} {
		got := status.Terms(explain.UnitsOf("ETH/USD"), &v1alpha1.BuyRequest{
			Quantity: "2", Price: "100", WorstPrice: "101", StopPrice: levels[0], TargetPrice: levels[1],
			WorstLoss: "14",
		})
		if got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
