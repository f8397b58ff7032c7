package budget

import (
	"math/rand/v2"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The window never forgets a loss early. The log says how much more than the truth it remembers.
func TestWindowAgainstEveryResult(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, perDay := range []int64{3, 24, 200} {
		var w Window
		var all []Loss
		var now int64
		var exact, held fixed.Value
		for range 50_000 {
			now += 1 + r.Int64N(2*DayMS/perDay)
			result := fixed.Value(r.Int64N(2000) - 1200)
			all = append(all, Loss{now, -result})
			w.Book(result)
			w.Advance(now)
			var sum, worst fixed.Value
			for i := len(all) - 1; i >= 0 && now-all[i].MS < DayMS; i-- {
				sum += all[i].Amount
				worst = max(worst, sum)
			}
			if w.Lost() < worst {
				t.Fatalf("remembers %d of %d", w.Lost(), worst)
			}
			exact += worst
			held += w.Lost()
		}
		t.Logf("%d trades a day: %.1f %% too much", perDay, 100*float64(held-exact)/float64(exact))
	}
}
