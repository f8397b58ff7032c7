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
	const unused = "daily loss limit: 0 of 30 USD used|total loss limit: 0 of 150 USD used"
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
			"30 USD in 24 hours and 150 USD in total; what is used of them is unknown"},
		{losses("0", "0", "0", "30", 0), unused},
		{losses("0.1", "-0.456", "29.72379", "0.17621", 0), "daily loss limit: 0.10 of 30 USD used|" +
			"total loss limit: 0 of 150 USD used; your net gain of 0.46 USD would have to be lost first|" +
			"if it is sold as planned, the open position loses at most 29.72 USD"},
		{losses("31", "31", "0", "0", 0), "daily loss limit: 31 of 30 USD used|total loss limit: 31 of 150 USD used|" +
			"the loss is above its limit, which can happen if the price jumps past the stop, or a limit is lowered"},
		{overcommitted, unused + "|if it is sold as planned, the open position loses at most 45 USD|" +
			"the position can lose more than the limits have left, and a limit never sells; tool flatten sells it"},
	} {
		if got := strings.Join(describe(c.report).Lines(), "|"); got != c.want {
			t.Errorf("expected %q, found %q", c.want, got)
		}
	}
}

func TestBlockSaysWhenBuysCanResume(t *testing.T) {
	const day = "28.40 of 30 USD of the daily loss limit is used, and the rest is too little for another trade"
	for _, c := range []struct {
		code     reason.Code
		roomBack time.Duration
		want     string
	}{
		{reason.MaxDailyLoss, 125 * time.Minute, day + ", which blocks buys until 14:05 UTC"},
		{reason.MaxDailyLoss, 125*time.Minute + time.Millisecond, day + ", which blocks buys until 14:06 UTC"},
		{reason.MaxDailyLoss, -time.Millisecond, day + ", which blocks buys until the next fresh price"},
		{reason.MaxDailyLoss, 24 * time.Hour, day + ", which blocks buys until 12:00 UTC on 18 Dec"},
		{reason.MaxDailyLoss, 0, day},
		{reason.MaxTotalLoss, time.Hour, "the total loss limit is reached, with 140 USD lost, " +
			"against a limit of 150 USD, which leaves too little for another buy"},
		{reason.Paused, time.Hour, ""},
	} {
		if got := describe(losses("28.4", "140", "0", "1.6", c.roomBack)).Block(c.code); got != c.want {
			t.Errorf("expected %q, found %q", c.want, got)
		}
	}
}
