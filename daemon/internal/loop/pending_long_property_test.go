package loop_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file draws longs, flats and approvals between lost responses, outages, stop-outs and restarts. It
// judges each buy in the ledger by what the sender had pushed by then, and never reads the record of the long.

var longSeeds = flag.Int("long-seeds", 0, "how many seeds TestBuysObeyTheNewestSignal draws, instead of its own")

// pushedSignal is a long or a flat that the inbox has accepted.
type pushedSignal struct {
	url.Values
	// records is the size of the ledger at its arrival.
	records uint64
}

// term returns a term of the signal, or 0.
func (p pushedSignal) term(name string) fixed.Value {
	v, _ := fixed.Parse(p.Get(name))
	return v
}

// lossyVenue loses the responses to the orders that it executes, and to the queries for them.
type lossyVenue struct {
	*strictVenue
	loses bool
}

func (v *lossyVenue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if status := v.strictVenue.Do(ctx, o); !v.loses || o.Side != core.Buy {
		return status
	}
	return venue.OrderStatus{Result: core.Ambiguous}
}

func (v *lossyVenue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.loses && o.Side == core.Buy {
		return venue.OrderStatus{Result: core.Ambiguous}
	}
	return v.strictVenue.Query(ctx, o)
}

// drawLongScript returns the settings and the words of a run: see playLongScript.
func drawLongScript(seed uint64) (spec string, words []string) {
	r := rand.New(rand.NewPCG(seed, 118))
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	long := func() string {
		return "long" + pick("", "", "&size=0.5", "&size=0.25") + pick("", "", "", "&amount=150") +
			pick("", "", "&below=99", "&below=90") + pick("", "", "&stop=85", "&stop=88") + pick("", "&target=130")
	}
	spec = pick("", "", withApproval) + pick("", "tick: {interval: 1h}", "tick: {interval: 10s}")
	event := func() string {
		return pick(long(), long(), long(), long(), long()+"+"+long(),
			"flat", "keep", "approve", "crash", "@98.5", "5s")
	}
	for range 6 { // Each episode may begin with a position, has one fault, and ends with an exit.
		words = append(words, "@100", pick("keep", "keep", "long"), "approve")
		words = append(words, pick("unsent", "unsent", "unanswered", "thin", "down", "down", "well"))
		words = append(words, pick("long", long()), pick("approve", "5s"), event(), pick("well", "well", "@96"))
		words = append(words, pick("approve", "approve", event()), "well", "1m", "approve")
		words = append(words, pick("flat", "@95", "@95"), "1m", pick("keep", "flat"), "keep")
	}
	return spec, words
}

// playLongScript plays words as playLong does, and returns the longs and flats. Signals that are joined by a
// plus arrive between the same two ticks, and "@96" sets the price.
func playLongScript(t *testing.T, spec string, words []string) (a *pusher, pushed []pushedSignal) {
	a = newPusher(t, spec, "risk: {maxLossPerDay: '900', maxTotalLoss: '900'}")
	lossy := &lossyVenue{strictVenue: a.venue}
	a.Stop()
	a.UseVenue(lossy)
	a.Start()
	a.Tick(1)
	a.Wait = func() {}
	for _, word := range words {
		switch {
		case word == "unsent":
			a.venue.answer.Result = core.Ambiguous
		case word == "unanswered":
			lossy.loses = true
		case word == "well":
			price := a.Price
			lossy.loses = false
			a.playLong(word)
			a.Price = price
		case word == "approve" && waitingID(a.Agent) != "":
			request(a.Agent, a.data, command.Request{Approve: waitingID(a.Agent)})
			a.Tick(1)
		case word == "approve":
		case word[0] == '@':
			a.Price = agenttest.At(word[1:])
		case strings.HasPrefix(word, "long"), word == "flat":
			a.Clock.Advance(time.Millisecond) // It arrives after all that the ledger has.
			signals := strings.Split(word, "+")
			for _, signal := range signals {
				terms, err := url.ParseQuery("want=" + signal)
				a.Must(err)
				pushed = append(pushed, pushedSignal{terms, uint64(len(a.Records()))})
			}
			a.send(signals...)
		default:
			a.playLong(word)
		}
	}
	return a, pushed
}

// longRecord has the members of a tick, a step and an outcome by which a buy is judged.
type longRecord struct {
	Act   *core.Action
	Books *struct {
		Position core.Position
		Exit     string
		Strategy struct{ Stop, Target fixed.Value }
	}
}

// judgeBuys returns the number of buys in the ledger, and the first that disobeys the newest signal, or "".
func judgeBuys(a *pusher, pushed []pushedSignal) (buys int, finding string) {
	var exitBegan uint64
	var keepsPosition bool
	for _, record := range a.Records() {
		var r longRecord
		if record.Kind != ledger.KindSnapshot {
			a.Must(json.Unmarshal(record.Body(), &r))
		}
		if r.Books == nil {
			continue
		}
		keeps := r.Books.Position.Qty > 0 && r.Books.Exit == ""
		if keepsPosition && !keeps {
			exitBegan = record.Seq
		}
		keepsPosition = keeps
		if r.Act == nil || r.Act.Side != core.Buy {
			continue
		}
		buys++
		var newest pushedSignal
		for _, p := range pushed {
			if p.records <= record.Seq {
				newest = p
			}
		}
		if broken := brokenTerm(&r, newest, exitBegan); broken != "" {
			return buys, fmt.Sprintf("the buy %+v in record %d %s; the newest signal is %s",
				*r.Act, record.Seq, broken, newest.Encode())
		}
	}
	return buys, ""
}

// brokenTerm returns how a buy disobeys the newest signal, or "". A full buy is 4 coins.
func brokenTerm(r *longRecord, newest pushedSignal, exitBegan uint64) string {
	above := func(v, limit fixed.Value) bool { return limit > 0 && v > limit }
	cost, _ := r.Act.Qty.Mul(r.Act.Limit, fixed.Floor)
	switch own := r.Books.Strategy; {
	case newest.Get("want") != "long":
		return "follows no long"
	case newest.records <= exitBegan:
		return "is for a long that arrived before the last exit began"
	case above(r.Act.Qty, 4*newest.term("size")):
		return "exceeds the size"
	case above(cost, newest.term("amount")):
		return "exceeds the amount"
	case above(r.Act.Reference, newest.term("below")):
		return "exceeds the price"
	case own.Stop < newest.term("stop"):
		return "lacks the stop"
	case newest.Has("target") && own.Target != newest.term("target"):
		return "lacks the target"
	}
	return ""
}

// TestBuysObeyTheNewestSignal checks that each buy obeys the newest long, and that no long from
// before an exit buys after it.
func TestBuysObeyTheNewestSignal(t *testing.T) {
	t.Parallel()
	seeds := tier.Size(t, 6, 100)
	if *longSeeds > 0 {
		seeds = *longSeeds
	}
	total := 0
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			spec, words := drawLongScript(seed)
			a, pushed := playLongScript(t, spec, words)
			buys, finding := judgeBuys(a, pushed)
			total += buys
			if finding != "" {
				t.Errorf("%s\nafter %q with %q", finding, words, spec)
			}
			a.CheckReplay()
		})
	}
	t.Logf("%d seeds made %d buys", seeds, total)
	if total == 0 {
		t.Error("want buys to judge, got none")
	}
}

func TestBuysObeyTheNewestSignalLong(t *testing.T) {
	tier.Long(t)
	TestBuysObeyTheNewestSignal(t)
}
