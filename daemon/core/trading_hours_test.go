package core_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

func TestOutsideTradingHoursNothingIsBoughtAndAPositionIsSoldAsEver(t *testing.T) {
	const closed = "outside trading hours, which begin at 07:00"
	w := newWorld(t, testParams())
	bought := func(closed string) bool {
		for range 20 {
			o := w.observe("100")
			o.Closed = closed
			d := w.tick(o)
			if d.Action != nil {
				return true
			}
			record := core.NewTick(&o, &core.Verdicts{Err: "not asked for here"}, &w.state, &d)
			record.NoVerdict = ""
			want := "because it is " + closed + " (OutsideTradingHours)."
			if why := explain.Tick(&record); closed != "" && !strings.HasSuffix(why, want) {
				t.Fatalf("expected a sentence that ends in %q, found %q", want, why)
			}
		}
		return false
	}
	if bought(closed) {
		t.Error("expected nothing bought outside the hours, found a buy")
	}
	if !bought("") {
		t.Fatal("expected a buy within the hours, found none")
	}
	w.settle(core.Filled, one)
	for range 20 {
		o := w.observe("100")
		o.Closed = closed
		if d := w.tick(o); d.Action != nil && d.Action.Side == core.Sell {
			return
		}
	}
	t.Error("expected the kernel's own exit outside the hours, found none")
}
