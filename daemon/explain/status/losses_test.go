package status_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

var noon = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// losses returns the report of an agent with the limits 30 and 150.
func losses(day, total, reserved, left string, roomBack time.Duration) *v1alpha1.LossReport {
	b := &core.BudgetStatus{
		Amounts:   core.Amounts{PerDay: 30 * fixed.One, Total: 150 * fixed.One},
		LostInDay: fixed.MustParse(day),
		LostInAll: fixed.MustParse(total),
		Reserved:  fixed.MustParse(reserved),
		Left:      fixed.MustParse(left),
	}
	if roomBack != 0 {
		b.RoomBackMS = noon.Add(roomBack).UnixMilli()
	}
	return status.ReportLosses(b)
}

func describe(r *v1alpha1.LossReport) status.LossText {
	return status.DescribeLosses(explain.UnitsOf("ETH/USD"), r, noon, "tool flatten")
}

func TestLossesInWords(t *testing.T) {
	const fromBest = ", from the best result in that time|"
	overcommitted := losses("0", "0", "45", "0", 0)
	overcommitted.Overcommitted = true
	var missing *v1alpha1.LossReport
	for _, c := range []struct {
		report *v1alpha1.LossReport
		want   string
	}{
		{missing, "unknown until a daemon reports a tick"},
		{missing.Unconfirmed(), "unknown until a daemon reports a tick"},
		{status.ReportLosses(nil), "none: risk.maxLossPerDay and risk.maxTotalLoss are not set"},
		{losses("1", "1", "0", "29", 0).Unconfirmed(),
			"30 USD in 24 hours and 150 USD in total; what is lost of them is unknown"},
		{losses("0", "0", "0", "30", 0), "0 of 30 USD lost in 24 hours|0 of 150 USD lost in total|30 USD left"},
		{losses("10", "-80", "6.52", "13.48", time.Hour), "10 of 30 USD lost in 24 hours" + fromBest +
			"0 of 150 USD lost in total, and a net gain of 80 USD adds to that limit|" +
			"6.52 USD reserved for the position, 13.48 USD left; more room at 13:00 UTC"},
		{losses("0.1", "-0.456", "29.72379", "0.17621", 0), "0.10 of 30 USD lost in 24 hours" + fromBest +
			"0 of 150 USD lost in total, and a net gain of 0.46 USD adds to that limit|" +
			"29.72 USD reserved for the position, 0.18 USD left"},
		{losses("31", "31", "0", "0", 0), "31 of 30 USD lost in 24 hours" + fromBest +
			"31 of 150 USD lost in total|0 USD left|" +
			"a loss can exceed its limit if the price jumps past the stop, or the limit is lowered"},
		{overcommitted, "0 of 30 USD lost in 24 hours|0 of 150 USD lost in total|" +
			"45 USD reserved for the position, 0 USD left|" +
			"the position reserves more than the limits have left, and they never sell; tool flatten sells it"},
	} {
		if got := strings.Join(describe(c.report).Lines(), "|"); got != c.want {
			t.Errorf("expected %q, found %q", c.want, got)
		}
	}
}

func TestBlockSaysWhenBuysCanResume(t *testing.T) {
	const day = "its closed trades are 28.40 USD below their best of the last 24 hours, " +
		"and a buy needs half of the 30 USD to be free"
	for _, c := range []struct {
		code     reason.Code
		roomBack time.Duration
		want     string
	}{
		{reason.MaxDailyLoss, 125 * time.Minute, day + ", so buys can resume at 14:05 UTC"},
		{reason.MaxDailyLoss, 125*time.Minute + time.Millisecond, day + ", so buys can resume at 14:06 UTC"},
		{reason.MaxDailyLoss, -time.Millisecond, day + ", so buys can resume at the next tick with fresh prices"},
		{reason.MaxDailyLoss, 24 * time.Hour, day + ", so buys can resume on 18 Dec at 12:00 UTC"},
		{reason.MaxDailyLoss, 0, day},
		{reason.MaxTotalLoss, time.Hour, "it has lost 140 of its 150 USD in total, which leaves too little for a buy"},
		{reason.Paused, time.Hour, ""},
	} {
		if got := describe(losses("28.4", "140", "0", "1.6", c.roomBack)).Block(c.code); got != c.want {
			t.Errorf("expected %q, found %q", c.want, got)
		}
	}
}

func TestDailyLimitBlamesTheHalfOnlyIfThatIsUsed(t *testing.T) {
	for lost, want := range map[string]string{
		"15":    "too little of the 30 USD is free",
		"15.01": "needs half of the 30",
	} {
		text := status.DescribeLosses(explain.UnitsOf("ETH/USD"), losses(lost, lost, "0", "15", 0), noon, "flatten")
		if got := text.Block(reason.MaxDailyLoss); !strings.Contains(got, want) {
			t.Errorf("%s lost: want %q, got %q", lost, want, got)
		}
	}
}
