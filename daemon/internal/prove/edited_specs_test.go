package prove

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

var shortest = Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 2}

// withEdit returns the bundled specs, with each old text in one of them replaced by the text after it.
func withEdit(t *testing.T, id contract.ID, oldNew ...string) [SpecCount]core.Spec {
	t.Helper()
	set := bundled(t, specs.KernelV35)
	text := set[id].Text
	for pair := range slices.Chunk(oldNew, 2) {
		at := strings.LastIndex(text, pair[0])
		if at < 0 {
			t.Fatalf("expected %q in spec %s, found none", pair[0], id)
		}
		text = text[:at] + pair[1] + text[at+len(pair[0]):]
	}
	set[id] = spec(set[id].Name, text)
	return set
}

func TestEditedSpecOverNumbersIsNotChecked(t *testing.T) {
	for file, set := range map[string][SpecCount]core.Spec{
		specs.ProfitWitness: withEdit(t, contract.ProfitCrossCheck, "> iminimum", ">= iminimum"),
		specs.FreshnessWitness: withEdit(t, contract.FreshnessCrossCheck, "imax_age[t])",
			"imax_age[t] && iage[t] <= {200}:bv[64])"),
	} {
		_, err := Prove(t.Context(), set, shortest, Options{})
		if want := "not checked: " + file + " is edited"; err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("expected %q, found %v", want, err)
		}
	}
}

// TestEditedSpecsGetTheSameInputsFromMergedChoicesLong is why reduce holds for any specs.
func TestEditedSpecsGetTheSameInputsFromMergedChoicesLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	t.Parallel()
	x, err := newExplorer(bundled(t, specs.KernelV35), shortest, Coordinator{}, false)
	if err != nil {
		t.Fatal(err)
	}
	x.auditRate = 0
	err = x.begin()
	for id := uint32(0); err == nil && len(x.keys) < 20_000; id++ {
		err = x.expand(id)
	}
	if err != nil {
		t.Fatal(err)
	}
	type inputs struct {
		supporting [contract.Supporting]uint32
		kernel     contract.KernelInputs
	}
	inputsOf := func(id uint32, o conditions, m market) inputs {
		b, _ := x.split(id)
		n := x.node(id)
		run, err := x.tick(&x.explored, b, &n, o, m)
		if err != nil {
			t.Fatal(err)
		}
		return inputs{x.automata.inputRows, run.verdicts.In}
	}
	rng := rand.New(rand.NewPCG(39, 2))
	for range 200_000 {
		id := uint32(rng.IntN(len(x.keys)))
		n := x.node(id)
		markets := marketsOf(uint8(rng.IntN(len(allMarkets))), true)
		o := x.memo.conditions[rng.IntN(len(x.memo.conditions))]
		m := markets[rng.IntN(len(markets))]
		// Most draws have so many faults that one hides another. Without a verdict, no spec steps.
		o = conditions{
			event:       o.event * coin(rng),
			risk:        o.risk * coin(rng),
			balance:     o.balance * coin(rng),
			lease:       o.lease * coin(rng),
			hindrance:   o.hindrance * coin(rng),
			flatten:     o.flatten,
			released:    o.released,
			noFunds:     o.noFunds,
			reconciling: o.reconciling,
			sellExpired: o.sellExpired,
		}
		if b, _ := x.split(id); x.awaitsVenue(b) || n.phase == atStep || n.qty == 0 && o.risk >= excess {
			continue
		}
		ro, rm := reduce(n.situation(false, true), o, m)
		want := inputsOf(id, o, m)
		found := inputsOf(id, ro, rm)
		if found != want {
			t.Fatalf("in %+v\n%+v %+v gives\n%+v, but\n%+v %+v gives\n%+v", n, o, m, want, ro, rm, found)
		}
	}
}

func coin(rng *rand.Rand) uint8 { return uint8(rng.IntN(2)) }

func TestEntryAdapterWithMemoryIsProvenLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	t.Parallel()
	set := withEdit(t, contract.EntryAdapter,
		"oentry_price : sbf", "oasked : sbf := out file(\"asked.out\").\noentry_price : sbf",
		"(otrend[t] = ", "(oasked[t] = itrend_up[t] & ibelow_band[t] & ivolume_high[t] & iholding[t]' & "+
			"oasked[t-1]') && (oasked[0] = 0) && (otrend[t] = oasked[t-1] & ")
	requireProven(t, prove(t, set, Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 1},
		Options{Audit: DefaultAudit}))
}

// The bundled specs let a strategy's flat out of profit stand for one in profit.
func TestExitAdapterThatIgnoresFlatOnlyInProfitIsRefuted(t *testing.T) {
	t.Parallel()
	set := withEdit(t, contract.ExitAdapter, "(iabove_target[t] |", "(iabove_target[t] & iprofit_ok[t]' |")
	d := Agreement
	if r := prove(t, set, small, Options{Only: &d}); r.Verdicts[0].Proven {
		t.Errorf("expected %s to be refuted, found it proven over %d states", d, r.States)
	}
}

func TestAddedInvariantGetsItsOwnResult(t *testing.T) {
	t.Parallel()
	set := withEdit(t, contract.InvariantMonitor,
		"om_nonce      :", "ono_buy : sbf := out file(\"no_buy.out\").\nom_nonce :",
		"(oall[t] = ", "(ono_buy[t] = ibuy[t]') && (oall[t] = ono_buy[t] & ")
	want := []Invariant{
		{"exclusive", "open"}, {"fresh_exec", "open"}, {"burn_profit", "open"}, {"nonce_ok", "open"},
		{"timeout_exit", "open"}, {"fresh_exit", "open"}, {"echo_exit", "open"},
		{"no_buy", "refuted"}, {"all", "refuted"},
	}
	if got := prove(t, set, shortest, Options{Only: new(Agreement)}).Invariants; !slices.Equal(got, want) {
		t.Errorf("expected %v, found %v", want, got)
	}
}
