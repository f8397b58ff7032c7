package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// announceMaintenance makes Kraken announce five minutes of maintenance that begin after d.
func (w *world) announceMaintenance(d time.Duration) {
	start := time.Now().Add(d)
	window := krakentest.Maintenance{Start: start, End: start.Add(5 * time.Minute), Services: []string{"spot_trading"}}
	w.exchange.(kraken).Change(func(r *krakentest.Rules) { r.Maintenance = []krakentest.Maintenance{window} })
}

func toldOfMaintenance(w *world) []string {
	return only(w.owner.texts, func(text string) bool { return strings.Contains(text, "maintenance") })
}

func TestNothingIsBoughtShortlyBeforeMaintenance(t *testing.T) {
	s := must(parse("kraken 1m stop notify:"))
	prepare := func(w *world) { w.announceMaintenance(2 * time.Minute) }
	r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
		w.pass(7*time.Minute - time.Second)
		if told := toldOfMaintenance(w); len(w.submitted) > 0 || len(told) > 0 {
			t.Errorf("expected no order and no message, found %v and %q", w.submitted, told)
		}
		w.pass(70 * time.Second)
		if !w.holding() {
			t.Error("expected a buy after the maintenance, found none")
		}
	})
	if r.failure != nil {
		t.Error(r.failure)
	}
}

func TestHolderIsToldOfMaintenanceOnceAndCanSell(t *testing.T) {
	playScript(t, "kraken 1m stop notify: hold want=keep wait=20s", func(w *world) {
		w.announceMaintenance(20 * time.Minute)
		w.pass(6 * time.Minute)
		w.stop()
		w.pass(time.Minute)
		if !w.holding() {
			t.Error("expected the position to be kept, found it sold")
		}
		w.want = core.Flat
		w.pass(70 * time.Second)
		told := toldOfMaintenance(w)
		if len(told) != 1 || !strings.Contains(told[0], "from 2026-03-02 00:17 to 00:22 UTC") || w.holding() {
			t.Errorf("expected one message with the times, and a sale; found %q and %s coins", told, w.position())
		}
	})
}
