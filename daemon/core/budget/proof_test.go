package budget

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var update = flag.Bool("update", false, "write testdata/budget.smt2")

// proof returns the five claims about the formulas, with their assumptions and lemmas.
func proof() *script {
	s := newScript()
	t := Terms[term]{
		FeeBuy:    s.variable("feeBuy", "the configured fees, as shares"),
		FeeSell:   s.variable("feeSell", "of the sale"),
		Stop:      s.variable("stop", "1 without a stop"),
		Emergency: s.variable("emergency", "the emergency slippage"),
		Gas:       s.variable("gas", "of one transaction"),
		Step:      s.variable("step", "the venue's increment of a quantity"),
	}
	limit := s.variable("limit", "the buy's limit price")
	qty := s.variable("qty", "the buy's quantity")
	s.fact("settings", "Any settings.", `(and (<= 0 feeBuy 1) (<= 0 feeSell 1) (<= 0 stop 1) (<= 0 emergency 1)
  (<= 0 gas) (<= 0 step) (< 0 limit))`)

	s.WriteString("(define-fun kept () Real (* (- 1 stop) (- 1 emergency) (- 1 feeSell)))\n")
	perCoin := s.define("perCoin", t.perCoin(limit))
	worst := s.define("worst", t.Worst(qty, limit))
	s.prove("lemma_kept", "A sale at the floor keeps a share of the entry price.", "(<= 0 kept 1)", "settings")
	s.prove("lemma_coin", "perCoin, without its roundings.",
		"(>= perCoin (+ (* limit (- (+ 1.0001 feeBuy) kept)) (* 2 unit)))", "settings", perCoin.allFacts())
	s.prove("lemma_positive", "Every coin reserves something.", "(> perCoin 0)", "settings lemma_kept lemma_coin")

	proveSize(s, t, limit, worst.without(perCoin), perCoin)
	proveTrade(s, t, worst.without(perCoin))
	proveAmounts(s)
	provePartialExits(s, worst.without(perCoin))
	return s
}

// proveSize proves claim 1. worstFacts are the roundings in the worst case of qty.
func proveSize(s *script, t Terms[term], limit term, worstFacts string, perCoin term) {
	full := s.variable("full", "the full entry")
	room := s.variable("room", "what the buy may reserve")
	cut := s.define("cut", t.Cut(full, limit, room))
	s.fact("sized", "A proposal's size, an approval and the venue's step only lower the cut entry.",
		"(and (< 0 qty) (<= qty cut))")
	// Cut returns the full entry if that fits. Then a smaller buy must not round to more.
	ofQty := term{text: "qty", script: s}.MulUp(perCoin)
	ofFull := full.MulUp(perCoin)
	s.fact("monotonic", "Rounding up keeps the order of two numbers.",
		fmt.Sprintf("(=> (<= exact_%[1]s exact_%[2]s) (<= %[1]s %[2]s))", ofQty.text, ofFull.text))
	s.prove("claim1_size", "A sized buy's worst case is at most the room.", "(<= worst room)",
		"settings sized monotonic lemma_positive", cut.without(perCoin), worstFacts)
}

// proveTrade proves claims 2 and 3.
func proveTrade(s *script, t Terms[term], worstFacts string) {
	s.variable("filled", "the quantity of all fills of the buy")
	s.variable("price", "their average price")
	s.variable("quoteFee", "their fees in quote units, or in a third asset")
	s.variable("coinFee", "their fees in coins")
	entry := s.variable("entry", "the entry price in the books")
	floor := s.define("floor", t.Floor(entry))
	s.WriteString(`(define-fun cost () Real (+ (* filled price) quoteFee))
(define-fun held () Real (- filled coinFee))
(define-fun net () Real (* floor (- 1 feeSell)))
; least is a bound on net that has no rounding in it.
(define-fun least () Real (- (lower 0 (- (* 2 unit) (* price kept)))))
`)
	s.fact("prices", "The buy fills within its limit. The books round the entry price up.",
		"(and (< 0 price) (<= price limit) (<= price entry))")
	s.fact("fills", "Any part of the buy fills. Its fees are at most the configured ones, in whatever asset.",
		`(and (<= 0 coinFee filled qty) (<= 0 quoteFee)
  (<= (+ quoteFee (* coinFee price)) (* filled price feeBuy)))`)
	s.prove("lemma_net", "A coin that is sold at the floor brings at least least.", "(<= least net)",
		"settings prices", floor.allFacts())
	s.prove("lemma_least", "That is no more than it cost.", "(<= 0 least price)", "prices lemma_kept")
	s.prove("lemma_share", "perCoin pays for a coin at any price within the limit, and for the margin.",
		"(<= (+ (- (* price (+ 1 feeBuy)) least) (* limit 0.0001)) perCoin)", "settings prices lemma_kept lemma_coin")
	s.prove("lemma_fee", "A fee in coins costs no more than one in quote units.",
		"(<= (- cost (* held least)) (* filled (- (* price (+ 1 feeBuy)) least)))", "fills lemma_least")
	s.prove("claim2_fills", "Any fills within the limit, also partial ones, reserve no more.",
		"(<= (+ (- cost (* held least)) (* qty limit 0.0001)) (* qty perCoin))",
		"settings fills lemma_least lemma_share lemma_fee")

	s.variable("joined", "the remainder of earlier positions, which costs nothing")
	s.variable("dust", "the quantity that stays unsold")
	s.variable("proceeds", "of all sales, after their fees")
	s.variable("rounding", "what the venue and the books round away in all fills")
	s.variable("allGas", "of the whole trade")
	s.fact("sales", "All but the dust is sold at or above the floor, with at most the configured fee.",
		"(>= proceeds (* (- (+ held joined) dust) net))")
	s.fact("extras", "At most one step of dust, one basis point of rounding and three transactions.",
		"(and (<= 0 joined) (<= 0 dust (+ held joined)) (<= dust step) "+
			"(<= rounding (* qty limit 0.0001)) (<= allGas (* 3 gas)))")
	s.prove("lemma_sales", "The sales, without the floor's roundings.", "(>= proceeds (* (- held dust) least))",
		"sales extras lemma_net lemma_least")
	s.prove("lemma_dust", "The dust is worth at most a step at the limit.", "(<= (* dust least) (* step limit))",
		"prices extras lemma_least")
	s.prove("claim3_sales", "Any sales at or above the floor lose no more than was reserved.",
		"(<= (+ (- cost proceeds) rounding allGas) worst)",
		"settings extras claim2_fills lemma_sales lemma_dust", worstFacts)
}

// proveAmounts proves claim 4.
func proveAmounts(s *script) {
	s.define("left", Room(
		s.variable("perDay", "risk.maxLossPerDay"), s.variable("lostInDay", "the day's loss before the buy"),
		s.variable("total", "risk.maxTotalLoss"), s.variable("lostInAll", "the total loss before the buy"),
	))
	s.variable("loss", "of the trade")
	s.fact("reserved", "By claims 1 and 3, the loss is at most the room.", "(<= loss left)")
	s.prove("claim4_amounts", "A loss within the room keeps both amounts.",
		"(and (<= (+ lostInDay loss) perDay) (<= (+ lostInAll loss) total))", "reserved")
}

// provePartialExits proves claim 5. A partial exit at a gain raises the peak from which the day's loss is
// measured. So it is not enough that the whole trade keeps its reserve: every run of its sales must.
func provePartialExits(s *script, worstFacts string) {
	s.variable("share", "of the position, which some consecutive sales and their dust take away")
	s.variable("runDust", "the dust that they leave")
	s.variable("runProceeds", "of those sales, after their fees")
	s.WriteString("(define-fun runLoss () Real (+ (- (* share cost) runProceeds) rounding allGas))\n")
	s.fact("run", "Each sale bears its share of the cost, and is at or above the floor.",
		`(and (<= 0 share 1) (<= 0 runDust dust) (<= runDust (* share (+ held joined)))
  (>= runProceeds (* (- (* share (+ held joined)) runDust) net)))`)
	s.prove("lemma_run", "Those sales, without the floor's roundings.",
		"(>= runProceeds (- (* share held least) (* dust least)))", "run extras lemma_net lemma_least")
	s.prove("lemma_whole", "The whole position makes no profit at the floor.", "(<= (* held least) cost)",
		"fills lemma_least")
	s.prove("lemma_part", "So a share of it loses no more than the whole.",
		"(<= (- (* share cost) (* share held least)) (- cost (* held least)))", "run lemma_whole")
	s.prove("lemma_reserve", "No run of sales loses more than was reserved.", "(<= runLoss worst)",
		"settings extras claim2_fills lemma_run lemma_part lemma_dust", worstFacts)
	s.fact("fitted", "By claim 1, the reserve has fitted into the room.", "(and (<= worst left) (<= 0 lostInDay))")
	s.prove("claim5_parts", "After each part, both amounts hold, also from the peak that an earlier part has set.",
		"(and (<= (+ lostInDay runLoss) perDay) (<= runLoss perDay) (<= (+ lostInAll runLoss) total))",
		"fitted lemma_reserve")
}

func TestProofIsOfTheCurrentFormulas(t *testing.T) {
	const path = "testdata/budget.smt2"
	want := proof().String()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("expected %s to match worst_case_loss.go, found it different (%v); "+
			"run this package's tests with -update",
			path, err)
	}
}

// solve returns the words that Z3 prints for a script.
func solve(t *testing.T, text string) []string {
	t.Helper()
	found, err := programs.Z3.Find(t.Context())
	if err != nil {
		tier.Missing(t, "z3: %v", err)
	}
	z3 := exec.CommandContext(t.Context(), filepath.Join(found.Dir, "z3"), "-in", "-t:60000")
	z3.Stdin = strings.NewReader(text)
	out, err := z3.CombinedOutput()
	if err != nil {
		t.Fatalf("z3: %v: %s", err, out)
	}
	return strings.Fields(string(out))
}

// TestZ3ProvesTheFiveClaimsLong checks that the formulas that size a buy keep both loss limits, for
// all settings.
func TestZ3ProvesTheFiveClaimsLong(t *testing.T) {
	tier.Long(t)
	s := proof()
	if got := solve(t, s.String()); !slices.Equal(got, s.expected()) {
		t.Errorf("expected sat and unsat for each step, found %s", got)
	}
}

// Each fault changes what a formula has printed.
func TestZ3RefutesAFaultyFormulaLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct{ name, right, wrong, step string }{
		{"no fee for the buy", "(+ (* 1000100000 unit) feeBuy)", "(* 1000100000 unit)", "lemma_coin"},
		{"no unit for the rounding of a cut", "(* 4 unit))) (* 1 unit))", "(* 4 unit))) 0)", "claim1_size"},
		{"the gas of two transactions", " gas) gas) gas)", " gas) gas) 0)", "claim3_sales"},
		{"no total", "(- total lostInAll)", "total", "claim4_amounts"},
	} {
		got := strings.Join(solve(t, strings.ReplaceAll(proof().String(), c.right, c.wrong)), " ")
		if !strings.Contains(got, c.step+" sat sat") {
			t.Errorf("%s: expected a counterexample to %s, found %s", c.name, c.step, got)
		}
	}
}
