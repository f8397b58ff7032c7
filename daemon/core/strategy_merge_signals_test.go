package core_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// pushable has a signal of each kind. The ID of "seen" has counted at an earlier tick.
var pushable = map[string]core.Proposal{
	"long":    {Want: core.Long},
	"size":    {Want: core.Long, Size: one / 2},
	"amount":  {Want: core.Long, Amount: 50 * one},
	"guarded": {Want: core.Long, Stop: 95 * one, Target: 130 * one},
	"below":   {Want: core.Long, Below: 99 * one, ValidMS: 60_000, Stop: 98 * one},
	"flat":    {Want: core.Flat},
	"keep":    {Want: core.Keep},
	"stop":    {Want: core.Keep, Stop: 97 * one},
	"target":  {Want: core.Keep, Target: 120 * one},
	"hold":    {Want: core.Keep, KeepShare: one / 2},
	"seen":    {Want: core.Flat, ID: "seen"},
}

// effectOf describes what becomes of s in a tick at the price 100 that takes these proposals.
func effectOf(w *world, s core.State, pushed []core.Proposal) string {
	w.state = s
	w.state.Strategy.See("seen")
	w.base = s.Position.Qty
	if err := w.specs.Restore(s.Words); err != nil {
		w.t.Fatal(err)
	}
	o := w.observe("100")
	o.Pushed = pushed
	f := w.tick(o).Facts
	words := []string{string(f.Want)}
	own := w.state.Strategy
	if f.Long.IfWaiting() != nil {
		words[0] = "wait"
		own.Stop = f.Long.Stop
		own.Target = f.Long.Target
	}
	var ordered core.Proposal
	if f.Long.In(core.Ordered) {
		ordered = f.Long.Proposal
	}
	names := []string{"size", "amount", "stop", "target", "hold"}
	for i, v := range []fixed.Value{ordered.Size, ordered.Amount, own.Stop, own.Target, own.ScaleOut.KeepShare} {
		if v != 0 {
			words = append(words, fmt.Sprint(names[i], "=", v))
		}
	}
	return strings.Join(words, " ")
}

func TestFoldOfEveryOrderedPair(t *testing.T) {
	w := newWorld(t, ownStrategy())
	w.tick(w.observe("100"))
	flat := w.state
	o := w.observe("100")
	o.Proposal = wants(core.Long)
	w.tick(o)
	w.settle(core.Filled, one)
	holding := w.state
	if want := len(pushable) * len(pushable); len(pushedPairs) != want {
		t.Errorf("want %d pairs, got %d", want, len(pushedPairs))
	}
	for names, want := range pushedPairs {
		pair := []core.Proposal{pushable[names[0]], pushable[names[1]]}
		for i := range pair {
			if pair[i].ID == "" {
				pair[i].ID = fmt.Sprint(i)
			}
		}
		got := effects{effectOf(w, flat, pair), effectOf(w, holding, pair)}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%v: -want +got:\n%s", names, diff)
		}
		pair[1].ID = pair[0].ID
		got = effects{effectOf(w, flat, pair), effectOf(w, holding, pair)}
		if diff := cmp.Diff(pushedPairs[[2]string{names[0], "seen"}], got); diff != "" {
			t.Errorf("%v under one ID: -want +got:\n%s", names, diff)
		}
	}
}

func TestFoldCanBeReadFromTheRecord(t *testing.T) {
	p := ownStrategy()
	s := core.State{Position: core.Position{Qty: one, Entry: 100 * one, Cost: 100 * one}}
	o := newWorld(t, p).observe("100")
	o.Pushed = []core.Proposal{
		{Want: core.Keep, ID: "a", KeepShare: one / 2, Stop: 97 * one},
		{Want: core.Long, ID: "b", Target: 120 * one, Why: "news"},
		{Want: core.Keep, ID: "c", KeepShare: one / 4},
		{Want: core.Long, ID: "d", Below: 99 * one, Stop: 98 * one},
		{Want: core.Keep, ID: "e", KeepShare: one / 2, Why: "later"},
	}
	tick := core.Tick{Obs: &o, Facts: new(core.Assess(&p, &s, &o))}
	want := &core.Proposal{Want: core.Long, ID: "b", KeepShare: one / 4, Stop: 97 * one, Target: 120 * one, Why: "news"}
	if diff := cmp.Diff(want, tick.Signal()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// effects are the results of effectOf without a position, and with one.
type effects struct{ Flat, Holding string }

var pushedPairs = map[[2]string]effects{
	{"long", "long"}:    {"long", "long"},
	{"long", "size"}:    {"long size=0.5", "long"},
	{"long", "amount"}:  {"long amount=50", "long"},
	{"long", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"long", "below"}:   {"wait stop=98", "long"},
	{"long", "flat"}:    {"flat", "flat"},
	{"long", "keep"}:    {"long", "long"},
	{"long", "stop"}:    {"long stop=97", "long stop=97"},
	{"long", "target"}:  {"long target=120", "long target=120"},
	{"long", "hold"}:    {"long", "long hold=0.5"},
	{"long", "seen"}:    {"long", "long"},

	{"size", "long"}:    {"long", "long"},
	{"size", "size"}:    {"long size=0.5", "long"},
	{"size", "amount"}:  {"long amount=50", "long"},
	{"size", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"size", "below"}:   {"wait stop=98", "long"},
	{"size", "flat"}:    {"flat", "flat"},
	{"size", "keep"}:    {"long size=0.5", "long"},
	{"size", "stop"}:    {"long size=0.5 stop=97", "long stop=97"},
	{"size", "target"}:  {"long size=0.5 target=120", "long target=120"},
	{"size", "hold"}:    {"long size=0.5", "long hold=0.5"},
	{"size", "seen"}:    {"long size=0.5", "long"},

	{"amount", "long"}:    {"long", "long"},
	{"amount", "size"}:    {"long size=0.5", "long"},
	{"amount", "amount"}:  {"long amount=50", "long"},
	{"amount", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"amount", "below"}:   {"wait stop=98", "long"},
	{"amount", "flat"}:    {"flat", "flat"},
	{"amount", "keep"}:    {"long amount=50", "long"},
	{"amount", "stop"}:    {"long amount=50 stop=97", "long stop=97"},
	{"amount", "target"}:  {"long amount=50 target=120", "long target=120"},
	{"amount", "hold"}:    {"long amount=50", "long hold=0.5"},
	{"amount", "seen"}:    {"long amount=50", "long"},

	{"guarded", "long"}:    {"long", "long stop=95 target=130"},
	{"guarded", "size"}:    {"long size=0.5", "long stop=95 target=130"},
	{"guarded", "amount"}:  {"long amount=50", "long stop=95 target=130"},
	{"guarded", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"guarded", "below"}:   {"wait stop=98", "long stop=95 target=130"},
	{"guarded", "flat"}:    {"flat", "flat"},
	{"guarded", "keep"}:    {"long stop=95 target=130", "long stop=95 target=130"},
	{"guarded", "stop"}:    {"long stop=97 target=130", "long stop=97 target=130"},
	{"guarded", "target"}:  {"long stop=95 target=120", "long stop=95 target=120"},
	{"guarded", "hold"}:    {"long stop=95 target=130", "long stop=95 target=130 hold=0.5"},
	{"guarded", "seen"}:    {"long stop=95 target=130", "long stop=95 target=130"},

	{"below", "long"}:    {"long", "long"},
	{"below", "size"}:    {"long size=0.5", "long"},
	{"below", "amount"}:  {"long amount=50", "long"},
	{"below", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"below", "below"}:   {"wait stop=98", "keep"},
	{"below", "flat"}:    {"flat", "flat"},
	{"below", "keep"}:    {"wait stop=98", "keep"},
	{"below", "stop"}:    {"wait stop=98", "keep stop=97"},
	{"below", "target"}:  {"wait stop=98 target=120", "keep target=120"},
	{"below", "hold"}:    {"wait stop=98", "keep hold=0.5"},
	{"below", "seen"}:    {"wait stop=98", "keep"},

	{"flat", "long"}:    {"flat", "flat"},
	{"flat", "size"}:    {"flat", "flat"},
	{"flat", "amount"}:  {"flat", "flat"},
	{"flat", "guarded"}: {"flat", "flat"},
	{"flat", "below"}:   {"flat", "flat"},
	{"flat", "flat"}:    {"flat", "flat"},
	{"flat", "keep"}:    {"flat", "flat"},
	{"flat", "stop"}:    {"flat", "flat"},
	{"flat", "target"}:  {"flat", "flat"},
	{"flat", "hold"}:    {"flat", "flat"},
	{"flat", "seen"}:    {"flat", "flat"},

	{"keep", "long"}:    {"long", "long"},
	{"keep", "size"}:    {"long size=0.5", "long"},
	{"keep", "amount"}:  {"long amount=50", "long"},
	{"keep", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"keep", "below"}:   {"wait stop=98", "keep"},
	{"keep", "flat"}:    {"flat", "flat"},
	{"keep", "keep"}:    {"keep", "keep"},
	{"keep", "stop"}:    {"keep", "keep stop=97"},
	{"keep", "target"}:  {"keep", "keep target=120"},
	{"keep", "hold"}:    {"keep", "keep hold=0.5"},
	{"keep", "seen"}:    {"keep", "keep"},

	{"stop", "long"}:    {"long", "long stop=97"},
	{"stop", "size"}:    {"long size=0.5", "long stop=97"},
	{"stop", "amount"}:  {"long amount=50", "long stop=97"},
	{"stop", "guarded"}: {"long stop=95 target=130", "long stop=97 target=130"},
	{"stop", "below"}:   {"wait stop=98", "keep stop=97"},
	{"stop", "flat"}:    {"flat", "flat"},
	{"stop", "keep"}:    {"keep", "keep stop=97"},
	{"stop", "stop"}:    {"keep", "keep stop=97"},
	{"stop", "target"}:  {"keep", "keep stop=97 target=120"},
	{"stop", "hold"}:    {"keep", "keep stop=97 hold=0.5"},
	{"stop", "seen"}:    {"keep", "keep stop=97"},

	{"target", "long"}:    {"long", "long target=120"},
	{"target", "size"}:    {"long size=0.5", "long target=120"},
	{"target", "amount"}:  {"long amount=50", "long target=120"},
	{"target", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"target", "below"}:   {"wait stop=98", "keep target=120"},
	{"target", "flat"}:    {"flat", "flat"},
	{"target", "keep"}:    {"keep", "keep target=120"},
	{"target", "stop"}:    {"keep", "keep stop=97 target=120"},
	{"target", "target"}:  {"keep", "keep target=120"},
	{"target", "hold"}:    {"keep", "keep target=120 hold=0.5"},
	{"target", "seen"}:    {"keep", "keep target=120"},

	{"hold", "long"}:    {"long", "long hold=0.5"},
	{"hold", "size"}:    {"long size=0.5", "long hold=0.5"},
	{"hold", "amount"}:  {"long amount=50", "long hold=0.5"},
	{"hold", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130 hold=0.5"},
	{"hold", "below"}:   {"wait stop=98", "keep hold=0.5"},
	{"hold", "flat"}:    {"flat", "flat"},
	{"hold", "keep"}:    {"keep", "keep hold=0.5"},
	{"hold", "stop"}:    {"keep", "keep stop=97 hold=0.5"},
	{"hold", "target"}:  {"keep", "keep target=120 hold=0.5"},
	{"hold", "hold"}:    {"keep", "keep hold=0.5"},
	{"hold", "seen"}:    {"keep", "keep hold=0.5"},

	{"seen", "long"}:    {"long", "long"},
	{"seen", "size"}:    {"long size=0.5", "long"},
	{"seen", "amount"}:  {"long amount=50", "long"},
	{"seen", "guarded"}: {"long stop=95 target=130", "long stop=95 target=130"},
	{"seen", "below"}:   {"wait stop=98", "keep"},
	{"seen", "flat"}:    {"flat", "flat"},
	{"seen", "keep"}:    {"keep", "keep"},
	{"seen", "stop"}:    {"keep", "keep stop=97"},
	{"seen", "target"}:  {"keep", "keep target=120"},
	{"seen", "hold"}:    {"keep", "keep hold=0.5"},
	{"seen", "seen"}:    {"keep", "keep"},
}
