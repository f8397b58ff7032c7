package simulation

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// No manifest can make the paper venue fail at random, and those faults differ from run to run: see doc.go.
var keepFlakyFlag = flag.Bool("keepflaky", false, "keep the paper venue's random faults in the backtests on ledgers")

// The later seeds have found faults: with an approval, a crash between two orders, and steps of the clock.
func TestBacktestRepeatsPaperLedgers(t *testing.T) {
	rerunPaperSeeds(t, []uint64{0, 1, 3, 4, 58, 160, 167})
}

func TestBacktestRepeatsPaperLedgersOfManySeeds(t *testing.T) {
	tier.Full(t)
	from, to := seedRange(t, 200)
	var numbers []uint64
	for n := from; n < to; n++ {
		numbers = append(numbers, n)
	}
	rerunPaperSeeds(t, numbers)
}

// rerunPaperSeeds runs a backtest on the ledgers of some seeds that draw the paper venue. numbers count those
// seeds from 0, and are sorted. Each backtest has the seed's first manifest, so no edit excuses a trade that ended
// before it. A note must name every trade that differs.
func rerunPaperSeeds(t *testing.T, numbers []uint64) {
	var same, noted, trades, differences int
	limits := map[backtest.Limit]int{}
	for seed, n := uint64(0), uint64(0); n <= slices.Max(numbers); seed++ {
		s := draw(seed)
		if s.venue != paperVenue {
			continue
		}
		if n++; !slices.Contains(numbers, n-1) {
			continue
		}
		if !*keepFlakyFlag {
			s.traits = slices.DeleteFunc(s.traits, func(name string) bool { return name == "flaky" })
		}
		c, output := rerunScript(t, s)
		if c == nil {
			continue
		}
		trades += c.Recorded.Trades
		differences += len(c.Differences)
		unnamed := slices.IndexFunc(c.Differences, func(d backtest.Difference) bool { return !isNamed(c, &d) })
		switch {
		case unnamed >= 0:
			t.Errorf("seed %d (Paper seed %d): no note names the trade of tick %d\n%s\n%s",
				seed, n-1, c.Differences[unnamed].Tick(), s.command(), output)
		case len(c.Differences) == 0:
			same++
		default:
			noted++
			limits[c.Differences[0].Limit]++
		}
	}
	t.Logf("%d ledgers rerun without a difference, and %d with notes, by their first limit: %v", same, noted, limits)
	t.Logf("%d recorded trades, %d differences", trades, differences)
	if trades < len(numbers) || same < len(numbers)/2 {
		t.Errorf("expected a trade for each of the %d ledgers, and half of them without a difference; "+
			"found %d trades and %d such ledgers", len(numbers), trades, same)
	}
}

func isNamed(c *backtest.Comparison, d *backtest.Difference) bool {
	names := regexp.MustCompile(fmt.Sprintf(`That applies to the trades? of ticks? (\d+, )*%d\b`, d.Tick()))
	return d.Limit != "" && slices.ContainsFunc(c.Notes, names.MatchString)
}

// rerunScript runs a script, and then a backtest on its ledger. The comparison is nil if either has failed.
func rerunScript(t *testing.T, s script) (c *backtest.Comparison, output string) {
	var first *config.Config
	var failed error
	r := runPrepared(t, s, s.command(), nil, func(w *world) { first = w.configure(w.dir) }, func(w *world) {
		w.finish()
		var result *backtest.Summary
		if result, failed = backtestLedger(w, first); failed == nil {
			var text strings.Builder
			check(result.Print(&text))
			c = result.Comparison
			output = text.String()
		}
	})
	if r.failure != nil || failed != nil {
		t.Errorf("the run found %v, and its backtest %v\n%s", r.failure, failed, s.command())
		return nil, ""
	}
	return c, output
}

func backtestLedger(w *world, c *config.Config) (*backtest.Summary, error) {
	data, err := backtest.ReadLedger(w.t.Context(), w.ledgerDir(), time.Time{}, time.Time{})
	if err != nil {
		return nil, err
	}
	return backtest.Run(w.t.Context(), backtest.Options{Config: c, Specs: must(specfiles.Of(c).Read()), Data: data})
}
