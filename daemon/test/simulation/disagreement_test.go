package simulation

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var disagreementFlag = flag.String("disagreement", "", "run this `script` of a disagreement with a trace")

// The fixed disagreements are those of the seeds below these numbers.
const (
	shortDisagreements = 4
	longDisagreements  = 150
)

func disagreementCommand(s script) string {
	return fmt.Sprintf("go test ./daemon/test/simulation -run DisagreementScript -disagreement '%s'", s)
}

// parseDisagreement is parse for a script of disagreementSteps.
func parseDisagreement(text string) (script, error) {
	head, steps, _ := strings.Cut(text, ":")
	s, err := parse(head)
	for word := range strings.FieldsSeq(steps) {
		name, arg, _ := strings.Cut(word, "=")
		if disagreementSteps[name] == nil {
			return s, fmt.Errorf("expected a step, found %q", name)
		}
		s.events = append(s.events, event{name, arg})
	}
	return s, err
}

// plotter writes the steps of a seed. It knows whether the agent should hold a position after them.
type plotter struct {
	r     *rand.Rand
	steps []string
	holds bool
}

func (p *plotter) add(steps ...string) { p.steps = append(p.steps, steps...) }

func (p *plotter) hold() {
	if !p.holds {
		p.trade()
	}
}

// trade adds a buy, a sale or a move of the stop.
func (p *plotter) trade() {
	step := "buy"
	if p.holds {
		step = pick(p.r, "sell", "fall=350", "fall=700", "rise", "rise")
	}
	p.holds = step == "buy" || step == "rise"
	p.add(step)
}

func (p *plotter) restart() { p.add(pick(p.r, "restart", "restart=crash")) }

func (p *plotter) wrongKey() {
	p.hold()
	p.add("key=" + pick(p.r, "empty", "funded"))
	for range 1 + p.r.IntN(3) {
		switch n := p.r.IntN(4); {
		case n == 0:
			p.restart()
		case n == 1 && p.holds:
			p.trade()
		default:
			p.add(pick(p.r, "wait=5s", "wait=1m", "wait=1m"))
		}
	}
	p.add(pick(p.r, "key=own", "key=own", "key=rotated"), "wait=80s")
}

func (p *plotter) rotatedKey() {
	p.hold()
	p.add("wait=80s", "key=rotated")
	if p.r.IntN(3) == 0 {
		p.restart()
	}
	p.trade()
}

func (p *plotter) wrongResponse() {
	if p.r.IntN(3) > 0 {
		p.hold()
	}
	p.add("wrong=" + pick(p.r, emptyBalances, emptyBalances, falseCancel, falseMiss, falseAbsence, emptyLists))
	if p.r.IntN(5) == 0 {
		p.restart()
	}
	if !p.holds || p.r.IntN(2) == 0 {
		p.trade()
	}
	p.add(pick(p.r, "wait=1s", "wait=20s", "wait=40s", "wait=2m"), "wrong=none", "wait=80s")
	if p.holds {
		p.add("buy") // the one above may have been denied
	}
}

// oldCopy comes last in a script, because the agent may not trade afterwards.
func (p *plotter) oldCopy() {
	if p.r.IntN(3) > 0 {
		p.hold()
	}
	p.add("wait=5s", pick(p.r, "copy=running", "copy=stopped"))
	for range pick(p.r, 0, 1, 1, 1, 2, 2, 3) {
		p.trade()
	}
	back := pick(p.r, "restore", "restore", "restore", "restore", "delete")
	if p.r.IntN(8) == 0 {
		p.add("wrong="+pick(p.r, emptyBalances, falseAbsence, emptyLists), back, "wait=20s", "wrong=none")
	} else {
		p.add(back)
	}
	if p.r.IntN(4) == 0 {
		p.restart()
	}
	if !p.holds && p.r.IntN(2) == 0 {
		p.add("buy", "wait=80s", "resume")
	}
}

// drawDisagreement returns the script of a seed.
func drawDisagreement(seed uint64) script {
	p := plotter{r: rand.New(rand.NewPCG(seed, 102))}
	head := []string{"kraken", "binance"}[seed%2] + pick(p.r, " 15s", " 15s", " 1m", " 1h", " 24h")
	head += pick(p.r, " stop", " stop", "")
	if p.r.IntN(3) == 0 {
		head += []string{" lowtier", " coinfee"}[seed%2]
	}
	episodes := []func(){p.wrongKey, p.rotatedKey, p.wrongResponse}
	for _, i := range p.r.Perm(len(episodes)) {
		if p.r.IntN(2) == 0 {
			episodes[i]()
		}
	}
	if p.steps == nil || p.r.IntN(2) == 0 {
		p.oldCopy()
	}
	return must(parseDisagreement(head + ": " + strings.Join(p.steps, " ")))
}

// TestDisagreements checks that the agent holds one position at most, sells none of the owner's
// coins, and leaves no stop order behind, while its ledger and the exchange disagree.
func TestDisagreements(t *testing.T) {
	from, to := seedRange(t, shortDisagreements)
	runDisagreements(t, from, to)
}

// TestDisagreementsWithMoreSeedsLong checks that the properties of TestDisagreements hold for more
// seeds.
func TestDisagreementsWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortDisagreements, longDisagreements)
	runDisagreements(t, from, to)
}

func runDisagreements(t *testing.T, from, to uint64) {
	counts := map[string]int{}
	var failed, sales int
	for seed := from; seed < to; seed++ {
		s := drawDisagreement(seed)
		e := runDisagreement(t, s, nil)
		sales += e.salesJudged
		if e.lacksPosition {
			counts["are excused: "+positionLacked]++
		}
		switch {
		case e.excuse != "":
			counts["are excused: "+e.excuse]++
		case e.found != nil:
			failed++
			counts["have "+string(e.found.harm)]++
			t.Errorf("seed %d: %s: %s\n%s", seed, e.found.harm, e.found.text, disagreementCommand(s))
		}
	}
	t.Logf("%d seeds with %d sales, %d fail", to-from, sales, failed)
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%d seeds %s", counts[name], name)
	}
}

// runDisagreementCases runs scripts without a venue on both exchanges. No limitation excuses a harm.
func runDisagreementCases(t *testing.T, cases map[string]string) {
	for name, text := range cases {
		for _, venue := range []string{"kraken", "binance"} {
			t.Run(name+" at "+venue, func(t *testing.T) {
				s := must(parseDisagreement(venue + " " + text))
				if f := runDisagreement(t, s, nil).found; f != nil {
					t.Errorf("%s: %s\n%s", f.harm, f.text, disagreementCommand(s))
				}
			})
		}
	}
}

func TestOldDataFolderBuysNothingAndKeepsGuarding(t *testing.T) {
	runDisagreementCases(t, map[string]string{
		"it bought":                  "1h stop: wait=5s copy=stopped buy restore buy",
		"a snapshot with memory":     "1h stop: wait=20s stray",
		"it was stopped out":         "1h stop: wait=5s copy=running buy fall=350 restore",
		"the data folder is deleted": "1h stop: buy fall=350 delete",
		"it sold":                    "1h stop: buy copy=running sell restore sell",
		"it moved its stop":          "1h stop: buy copy=stopped rise restore",
	})
}

// TestKeyOfAnotherAccountChangesNothing checks that another account gets no order, and that a
// rotated key delays no sale.
func TestKeyOfAnotherAccountChangesNothing(t *testing.T) {
	runDisagreementCases(t, map[string]string{
		"it is corrected": "15s stop: buy key=empty wait=1m key=own wait=80s fall=350",
		"it is rotated":   "24h stop: buy wait=80s key=rotated fall=700",
	})
}

// TestEmptyBalancesSellNothing checks that balances that read empty sell nothing while the stop
// order is open.
func TestEmptyBalancesSellNothing(t *testing.T) {
	runDisagreementCases(t, map[string]string{
		"for 40 s": "15s stop: buy wait=15s wrong=balances wait=40s",
	})
}

// TestWrongStatusSellsNoneOfTheOwnersCoins checks that a wrong status of an order causes no second
// order.
func TestWrongStatusSellsNoneOfTheOwnersCoins(t *testing.T) {
	runDisagreementCases(t, map[string]string{
		"a resting stop seems cancelled": "1h stop: buy wrong=cancelled wait=30s fall=700",
		"a filled stop seems unfilled":   "1h stop: buy wrong=unfilled fall=350 wait=10s",
		"a filled sell seems unfilled":   "1h stop: buy wrong=unfilled fall=700 wait=10s",
		"a filled stop is not found":     "1h stop: buy wrong=notfound fall=350 wait=25s",
		"a filled sell is not found":     "1h stop: buy wrong=notfound sell wait=20s wrong=none wait=80s",
		"an old copy's stop is not found": "15s stop: buy wait=5s copy=running rise rise fall=700 wrong=notfound " +
			"restore wait=20s wrong=none buy wait=80s resume",
		"a filled buy seems unfilled": "15s stop: wrong=unfilled buy wait=40s",
		"a buy that the balances have shown still seems unfilled": "1h stop: buy key=funded sell key=own wait=80s " +
			"wrong=unfilled buy wait=40s wrong=none wait=80s buy",
	})
}

func TestDisagreementScript(t *testing.T) {
	if *disagreementFlag == "" {
		t.Skip("needs -disagreement")
	}
	s, err := parseDisagreement(*disagreementFlag)
	if err != nil {
		t.Fatal(err)
	}
	if e := runDisagreement(t, s, os.Stdout); e.found != nil {
		t.Errorf("%s: %s; the limitation that excuses it: %q", e.found.harm, e.found.text, e.excuse)
	}
}
