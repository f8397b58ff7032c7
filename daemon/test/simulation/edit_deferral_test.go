package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const receiverSpec = `notifications: {receivers: [{format: JSON, url: "https://hook.example/events"}]}`

func TestEditWaitsThroughRestartsAndAppliesToTheNextBuy(t *testing.T) {
	const (
		edit  = "economics: {capital: 500, tradeQuantity: '0.05'}\nrisk: {maxDrawdownBps: 150}"
		waits = " After this trade, the agent switches to the capital of 500 USD and the new drawdown limit " +
			"and the position limit of 0.05 ETH."
	)
	runHolder(t, "kraken 10s", []string{receiverSpec}, func(e editor) {
		w := e.world
		first := slices.Clip(w.manifest)
		for _, step := range []struct {
			edit   string
			effect effect
			told   string
		}{
			{edit, noEffect, "The stop price stays at 2,038.15 USD." + waits},
			{edit, noEffect, "The stop price stays at 2,038.15 USD." + waits},
			{"", noEffect, "The stop price stays at 2,038.15 USD."},
			{edit + "\nrisk: {trailingStopBps: 400}", movesStop, "rises from 2,038.15 USD to 2,112 USD." + waits},
			{edit, movesStop, "falls from 2,112 USD to 2,038.15 USD." + waits},
		} {
			w.owner.texts = nil
			got := e.restartWith(append(first, step.edit)...)
			told := slices.ContainsFunc(w.owner.texts, func(s string) bool { return strings.HasSuffix(s, step.told) })
			if got != step.effect || !told {
				t.Errorf("%s: want %q and %q, got %q and %q", step.edit, step.effect, step.told, got, w.owner.texts)
			}
		}
		e.pass(time.Minute)
		w.want = core.Flat
		e.await(stepTime, e.flat)
		e.await(stepTime, func() bool {
			w.want = core.Long
			return !e.flat()
		})
		if got := e.books().coins; got != fixed.One/20 {
			t.Errorf("want a next buy of 0.05, got %s", got)
		}
		if events := strings.Join(w.owner.events, " "); strings.Contains(events, "problem") {
			t.Errorf("want no problem, got %s", events)
		}
	})
}

func TestEditOfCapitalUnderARiskPolicy(t *testing.T) {
	for capital, want := range map[string]effect{"100": noEffect, "101": sells} {
		runHolder(t, "kraken 10s cluster", nil, func(e editor) {
			w := e.world
			w.cluster.allocation = "100"
			w.cluster.generation++
			e.pass(15 * time.Second)
			if got := e.restartWith(append(w.manifest, "economics: {capital: "+capital+"}")...); got != want {
				t.Errorf("capital %s of an allocation of 100: want %q, got %q", capital, want, got)
			}
		})
	}
}

func TestEditThatWaitsCostsNoCandle(t *testing.T) {
	const interval = time.Minute
	orders := func(cooldown int, capital string) (all []string) {
		p := &signalPlot{
			setUp:         setUp{venue: "binance", file: "one", interval: interval},
			incident:      incident{from: midnight - 30*time.Second, to: midnight + 6*interval},
			cooldownTicks: cooldown, capital: capital, wants: map[time.Duration]core.Want{},
		}
		p.twice = true
		p.spells = []spell{{restart, midnight + 40*time.Second, midnight + 45*time.Second}}
		for i, want := range []core.Want{core.Flat, core.Long, core.Flat, core.Long, core.Long, core.Long, core.Long} {
			p.wants[midnight+time.Duration(i-1)*interval] = want
		}
		s := runSignalPlot(t, p)
		waits := func(k timedTick) bool {
			return slices.ContainsFunc(k.Obs.Blocks, func(b core.Block) bool { return b.Code == reason.EditWaits })
		}
		if waited := slices.ContainsFunc(s.ticks, waits); waited != (capital != "") {
			t.Errorf("capital %q: want only an edit to wait, got a wait: %t", capital, waited)
		}
		for _, o := range s.orders {
			all = append(all, fmt.Sprintf("%s at candle %d", o.side, (o.at-midnight)/interval))
		}
		return all
	}
	for _, cooldown := range []int{0, 2} {
		want := orders(cooldown, "")
		if diff := cmp.Diff(want, orders(cooldown, "900")); diff != "" || len(want) != 3 {
			t.Errorf("cooldown %d: want the three orders of an unedited agent, %q:\n%s", cooldown, want, diff)
		}
	}
}
