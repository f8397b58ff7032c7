//go:build e2e

package e2e

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// aHolderGoesThroughNewRulesAndBack has an agent with an exchange stop, and a sole guard that keeps
// its version. The images with the tag "rules" have the next logic version, and one more comment in a
// bundled spec: see controllers/test/e2e/run.
func aHolderGoesThroughNewRulesAndBack(t *testing.T) {
	t.Parallel()
	const (
		ns   = "rules"
		name = "eth"
	)
	d := openDesk(t, ns)
	release := func(command string, args ...string) {
		t.Helper()
		helm(t, append([]string{command, ns, "--namespace", ns, "--wait", "--timeout", "3m"}, args...)...)
	}
	release("upgrade", "charts/taudaemon", "--install", "--set", "watchNamespaces={"+ns+"},crds.install=false")
	t.Cleanup(func() { release("uninstall") })
	all := d.hold(name, "sole")
	m := all[0].market
	sole := all[1]

	// A peak above the capital, and then a loss that is within every limit.
	protectedAt := func(value string, after int64) v1alpha1.TauDaemon {
		t.Helper()
		return d.await(name, "a protected position that is worth "+value, func(td v1alpha1.TauDaemon) bool {
			return holds("2")(td) && td.Status.ExchangeStop.Working() && lastReport(t, td).Position.Value == value &&
				epoch(td) > after
		})
	}
	protectedAt("200", 0)
	m.setPrice(101)
	protectedAt("202", 0)
	m.setPrice(99)
	before := protectedAt("198", 0)
	figures := lastReport(t, before).Position
	folder := d.ledger(name)
	orders := m.Orders()
	_, want := bootsAndBooks(t, folder)
	if len(orders) != 2 || len(m.Stops()) != 1 || want.Peak <= want.Capital ||
		!strings.HasPrefix(figures.PnL, "-") {
		t.Fatalf("expected a buy, its stop, a peak above the capital and a loss, found %+v and %+v", orders, want)
	}

	// Buys are blocked while a position ends under the specs that opened it, so the state is not Running.
	protected := func(td v1alpha1.TauDaemon) bool {
		return isReady(td) && td.Status.Position.Quantity == "2" && td.Status.ExchangeStop.Working()
	}
	restarted := func(image string, rules ...int) {
		t.Helper()
		started := d.await(name, "a protected position with "+image, func(td v1alpha1.TauDaemon) bool {
			return protected(td) && td.Status.Daemon.Image == image
		})
		tick := lastReport(t, started).Tick
		now := d.await(name, "five more ticks with "+image, func(td v1alpha1.TauDaemon) bool {
			return td.Status.Daemon.Image == image && lastReport(t, td).Tick > tick+5 && protected(td)
		})

		if got := m.Orders(); !slices.Equal(got, orders) || m.Balance("XETH") != 2*fixed.One {
			t.Fatalf("%s: expected the orders %+v and 2 coins, found %+v and %s", image, orders, got, m.Balance("XETH"))
		}
		booted, got := bootsAndBooks(t, folder)
		if !slices.Equal(booted, rules) {
			t.Fatalf("%s: expected boot records of the logic versions %v, found %v", image, rules, booted)
		}
		// The position has aged by the ticks that the restart skipped.
		got.Position.SkippedTicks = want.Position.SkippedTicks
		got.Position.ExtraTicks = want.Position.ExtraTicks
		if got.Position != want.Position || got.Cash != want.Cash || got.Peak != want.Peak || got.Quarantine.Active {
			t.Fatalf("%s: expected the books %+v, found %+v", image, want.Accounts, got.Accounts)
		}
		if *now.Status.ExchangeStop != *before.Status.ExchangeStop {
			t.Fatalf("%s: expected %+v, found %+v", image, before.Status.ExchangeStop, now.Status.ExchangeStop)
		}
		sameDay := time.Now().UTC().Day() == before.CreationTimestamp.UTC().Day()
		if today := lastReport(t, now).Position.PnLToday; sameDay && today != figures.PnLToday {
			t.Fatalf("%s: expected today's PnL of %s, found %s", image, figures.PnLToday, today)
		}
	}
	release("upgrade", "charts/taudaemon", "--reset-then-reuse-values", "--set", "image.tag=rules,agentImage.tag=rules")
	restarted("localhost/taud:rules", core.LogicVersion, core.LogicVersion+1)
	d.await("sole", "an update that waits", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionUpToDate).Reason == plan.ReasonHoldsPosition
	})
	release("rollback")
	restarted(before.Status.Daemon.Image, core.LogicVersion, core.LogicVersion+1, core.LogicVersion)
	if td := d.await("sole", "its position", sole.guards); epoch(td) != epoch(sole.before) {
		t.Errorf("expected the sole guard to keep the epoch %d, found %d", epoch(sole.before), epoch(td))
	}
	d.expectNoOrder(sole)

	if out, code := taud(t, "ledger", "verify", folder); code != 0 {
		t.Errorf("taud ledger verify: exit %d: %s", code, out)
	}
}

// bootsAndBooks returns the logic versions of a ledger's boot records, without repetitions, and its
// newest books.
func bootsAndBooks(t *testing.T, folder string) (rules []int, books core.Books) {
	t.Helper()
	var newest []byte
	for _, rec := range scan(t, folder) {
		if rec.Kind == ledger.KindBoot {
			rules = append(rules, body[core.Boot](t, rec).LogicVersion)
		}
		if stated := core.StatedBooks(rec.Body()); stated != nil {
			newest = stated
		}
	}
	if err := json.Unmarshal(newest, &books); err != nil {
		t.Fatalf("the newest books: %v", err)
	}
	return slices.Compact(rules), books
}
