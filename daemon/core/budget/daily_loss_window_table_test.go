package budget_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestGainPaysOffTheNewestLossFirst(t *testing.T) {
	for name, c := range map[string]struct {
		results []fixed.Value // one a millisecond, from 1
		want    budget.Window
	}{
		"a part":             {[]fixed.Value{-20, 15}, budget.Window{{MS: 1, Amount: 5}}},
		"an earlier gain":    {[]fixed.Value{100, -20}, budget.Window{{MS: 2, Amount: 20}}},
		"exactly the newest": {[]fixed.Value{-7, -20, 20}, budget.Window{{MS: 1, Amount: 7}}},
		"into the older":     {[]fixed.Value{-7, -20, 22, 0}, budget.Window{{MS: 1, Amount: 5}}},
		"more than all":      {[]fixed.Value{-7, -20, 99}, budget.Window{}},
		"an eighth loss merges the closest two": {
			[]fixed.Value{-1, 0, -2, 0, -3, -4, 0, -5, 0, -6, 0, -7, -8},
			budget.Window{
				{MS: 1, Amount: 1}, {MS: 3, Amount: 2}, {MS: 6, Amount: 7}, {MS: 8, Amount: 5},
				{MS: 10, Amount: 6}, {MS: 12, Amount: 7}, {MS: 13, Amount: 8},
			},
		},
	} {
		var w budget.Window
		for i, result := range c.results {
			w.Book(result)
			w.Advance(int64(i + 1))
		}
		if w != c.want {
			t.Errorf("%s: want %v, got %v", name, c.want, w)
		}
	}
}

// full returns a window with seven losses of 1, which are a millisecond apart.
func full() (w budget.Window) {
	for i := range w {
		w[i] = budget.Loss{MS: int64(i + 1), Amount: 1}
	}
	return w
}

func TestLossesBetweenTwoTicksAddUp(t *testing.T) {
	w := budget.Window{{MS: 1, Amount: 1}}
	w.Book(-2)
	w.Book(-3)
	if want := (budget.Window{{MS: 1, Amount: 1}, {Amount: 5}}); w != want {
		t.Errorf("want %v, got %v", want, w)
	}
}

func TestFullWindowMergesOnlyForALossAndThenTheOldestOfEquals(t *testing.T) {
	w := full()
	w.Book(0)
	if w != full() {
		t.Errorf("want no change for a result of 0, got %v", w)
	}
	w.Book(-1)
	if want := (budget.Loss{MS: 2, Amount: 2}); w[0] != want {
		t.Errorf("want %v first, got %v", want, w)
	}
}

func TestFullWindowIsBelowAnAmountOnceItsOlderLossesEnd(t *testing.T) {
	w := full()
	if got := w.BelowAt(2, 100); got != 5+budget.DayMS {
		t.Errorf("want a day after the fifth loss, got %d", got)
	}
}
