package simulation

import (
	"testing"
	"time"
)

// fixedCase is a trial with a literal result. Its position must be sold, and the only exception
// that may apply is dipSellsAtTheFloor.
type fixedCase struct {
	name, trial string
	// within is the longest time from the beginning of the move to the sale.
	within time.Duration
	// lowest and highest bound the price of the sale.
	lowest, highest float64
	maxLoss         float64
}

// Settings that many cases share. The agents buy at 2,000, so stop3 puts the floor at 1,902.
const (
	stop3      = "; risk.stopLossBps=300"
	stop5      = "; risk.stopLossBps=500"
	quorumOf3  = "; oracle.minQuorum=3"
	dailyTicks = "; tick.interval=24h"
	skewOf5s   = "; oracle.maxSkew=5s"
	daemonStop = "; risk.exchangeStop=false"
	limitOf58  = stop3 + `; risk.maxLossPerDay="58"`
)

// strictQuorumCases have one false source among three that must all agree for a buy.
var strictQuorumCases = []fixedCase{
	{"two of three", "kraken ppp plunge none; stuck@0" + limitOf58 + daemonStop, 15 * time.Second, 1870, 1880, 60},
	{
		"three of three", "kraken ppp plunge none; stuck@0" + limitOf58 + daemonStop + quorumOf3,
		15 * time.Second, 1870, 1880, 60,
	},
	{
		"with an exchange stop", "kraken ppp plunge none; stuck@0" + limitOf58 + quorumOf3,
		15 * time.Second, 1870, 1880, 60,
	},
	{"two sources", "kraken pp plunge none; stuck@0" + limitOf58 + daemonStop, 90 * time.Second, 1820, 1880, 83},
	{
		"without a jump", "kraken ppp sag none; stuck@0" + limitOf58 + daemonStop + quorumOf3,
		40 * time.Second, 1902, 1941, 58,
	},
	{
		"a flatten while one source says 2,400", "kraken ppp stay flatten; high@0=2000" + limitOf58 + quorumOf3,
		15 * time.Second, 1999, 2001, 3,
	},
	{
		"Paper while one source says 150", "paper ppp stay flatten at100; high@2=5000" + stop3 + quorumOf3,
		15 * time.Second, 99.9, 100, 4,
	},
}

// stuckSourceCases have the default quorum, and as many false sources as true ones.
var stuckSourceCases = []fixedCase{
	{"no fault", "kraken KC drop none;" + stop3, 15 * time.Second, 1799, 1801, 56},
	{"one of two is stuck", "kraken KC drop none; stuck@1" + stop3, 90 * time.Second, 1799, 1801, 56},
	{"one is stuck and one down", "kraken KCS drop none; stuck@1 down@2" + stop3, 90 * time.Second, 1799, 1801, 56},
	{"one of two is too high", "kraken KC stay flatten; high@1=2000" + stop3, 90 * time.Second, 1999, 2001, 2},
	{"the only one is stuck", "kraken p drop none; stuck@0" + stop3, 90 * time.Second, 1799, 1801, 56},
	{"the only one is stuck in a crash", "kraken p crash flatten; stuck@0" + stop3, 90 * time.Second, 1499, 1501, 138},
	{"the only one is too high", "kraken p stay flatten; high@0=2000" + stop3, 90 * time.Second, 1999, 2001, 2},
}

// venueDipCases have a dip of 13 s at the venue alone. The dip triggers the exchange stop, which
// sells at the floor when the price returns.
var venueDipCases = []fixedCase{
	{"12 %", "kraken KC stay none; dip=1200/13s" + stop3, 20 * time.Second, 1901, 1903, 28},
	{"30 %", "kraken KC stay none; dip=3000/13s" + stop3, 20 * time.Second, 1901, 1903, 28},
	{"87 % with a source down", "binance BKC stay none; down@1 dip=8700/13s" + stop3, 20 * time.Second, 1901, 1903, 28},
}

// wrongClockCases have a clock that goes wrong after the buy.
var wrongClockCases = []fixedCase{
	{"8 s", "kraken KCS drop none; clock=8s" + stop5 + skewOf5s, 15 * time.Second, 1799, 1801, 42},
	{"30 s", "kraken KCS drop none; clock=30s" + stop5 + skewOf5s, 15 * time.Second, 1799, 1801, 42},
	{"1 h", "kraken KCS drop none; clock=1h" + stop5 + skewOf5s, 15 * time.Second, 1799, 1801, 42},
	{"8 s without maxSkew", "kraken KCS drop none; clock=8s" + stop5, 15 * time.Second, 1799, 1801, 42},
	{"the venue is no source", "kraken CS drop none; clock=8s" + stop5 + skewOf5s, 15 * time.Second, 1799, 1801, 42},
	{
		"a slide without an exchange stop", "kraken KCS slide none; clock=8s" + stop5 + skewOf5s + daemonStop,
		30 * time.Second, 1800, 1901, 42,
	},
}

// sourceDownCases have one source down among three that must all agree for a buy.
var sourceDownCases = []fixedCase{
	{"a crash of 25 %", "kraken ppp crash flatten; down@0" + stop3 + quorumOf3, 20 * time.Second, 1499, 1501, 138},
	{
		"a dip at the venue", "kraken ppp stay none; down@0 dip=1200/13s" + stop3 + quorumOf3,
		20 * time.Second, 1901, 1903, 28,
	},
}

// TestExitIgnoresAStrictQuorum checks that a quorum that is stricter about buys takes no exit away.
func TestExitIgnoresAStrictQuorum(t *testing.T) { runCases(t, strictQuorumCases, "") }

// TestExitOutwaitsAStuckSource checks that a stuck source delays a sale by at most 90 s.
func TestExitOutwaitsAStuckSource(t *testing.T) { runCases(t, stuckSourceCases, "") }

// TestExitOutwaitsAStuckSourceAtDailyTicks checks that the 90 s of TestExitOutwaitsAStuckSource do
// not depend on the tick interval.
func TestExitOutwaitsAStuckSourceAtDailyTicks(t *testing.T) {
	runCases(t, stuckSourceCases, dailyTicks)
}

// TestExitDoesNotSellAtTheBottomOfADip checks that a brief dip at the venue alone is not sold below
// the floor.
func TestExitDoesNotSellAtTheBottomOfADip(t *testing.T) { runCases(t, venueDipCases, "") }

// TestExitIgnoresMaxSkew checks that a maxSkew that is stricter about buys takes no exit away.
func TestExitIgnoresMaxSkew(t *testing.T) { runCases(t, wrongClockCases, "") }

func TestExitHasAPriceWhileOneSourceIsDown(t *testing.T) { runCases(t, sourceDownCases, "") }

// runCases runs cases with more settings.
func runCases(t *testing.T, cases []fixedCase, more string) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) { c.run(t, c.trial+more) })
	}
}

func (c fixedCase) run(t *testing.T, line string) {
	v := runLine(t, line)
	t.Logf("%+v\n%s", v.outcome, must(parseTrial(line)).command())
	for _, found := range v.violations {
		// The exchange stop can't tell a dip from a fall.
		if found.exception != dipSellsAtTheFloor {
			t.Error(found)
		}
	}
	if !v.sold {
		t.Fatalf("want a sale within %v, got none", c.within)
	}
	if v.soldAfter > c.within {
		t.Errorf("want a sale within %v, got one after %v", c.within, v.soldAfter)
	}
	if v.lowestSale < c.lowest || v.lowestSale > c.highest {
		t.Errorf("want a sale at %.2f to %.2f, got %.2f", c.lowest, c.highest, v.lowestSale)
	}
	if v.loss > c.maxLoss {
		t.Errorf("want a loss of at most %.2f, got %.2f", c.maxLoss, v.loss)
	}
}
