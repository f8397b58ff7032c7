package simulation

import (
	"cmp"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// reduce gives the owner's command to keep a percentage of the ledger's position, if there is one.
func (w *world) reduce(percent string) {
	head, err := replay.Head(w.ledgerDir())
	if err != nil || head.State.Position.Qty == 0 {
		return
	}
	asked := controlcmd.Reduction{KeepPercent: int(number(percent)), EntryTick: int64(head.State.Position.EntryTick)}
	share := fixed.Value(asked.KeepPercent) * fixed.One / 100
	w.parts.asked = min(cmp.Or(w.parts.asked, share), share)
	w.parts.bought = max(w.parts.bought, w.position())
	w.request(command.Request{Control: controlcmd.Reduce, Argument: asked.String()})
}

func TestReduceSellsOnceWhateverFails(t *testing.T) {
	for _, text := range []string{
		"kraken 1m stop foreign: hold wait=20s dieafter=0 reduce=50 wait=1m reduce=50 wait=1m",
		"kraken 1m stop foreign: hold wait=20s lostreply=order reduce=50 wait=1m reduce=50 wait=1m",
		"binance 1m stop coinfee: hold wait=20s dieafter=4 reduce=50 wait=2m",
		"binance 1m stop coinfee: hold wait=20s closed=40s reduce=50 wait=2m",
	} {
		s := must(parse(text))
		if f := runWith(t, s, nil, (*world).expectHalfSold).failure; f != nil {
			t.Errorf("%s\n%s", f, s.command())
		}
	}
}

func TestReduceSellsBetweenTicksAndDoesNotAgeThePosition(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		s := must(parse(venue + " 5m stop: hold wait=20s"))
		r := runWith(t, s, nil, func(w *world) {
			before := must(replay.Head(w.ledgerDir())).State
			w.reduce("50")
			w.pass(10 * time.Second)
			if after := must(replay.Head(w.ledgerDir())).State; after.Age() != before.Age() {
				t.Errorf("%s: expected an age of %d ticks, found %d", venue, before.Age(), after.Age())
			}
			w.expectHalfSold()
		})
		if r.failure != nil {
			t.Errorf("%s: %s", venue, r.failure)
		}
	}
}
