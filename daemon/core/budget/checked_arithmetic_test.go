package budget_test

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/budget"
)

func TestIfAtMostFailsForAnOverflow(t *testing.T) {
	overflow := errors.New("overflow")
	for _, c := range []struct {
		a, b budget.Num
		want bool
	}{
		{budget.Num{V: 1}, budget.Num{V: 2}, true},
		{budget.Num{V: 2}, budget.Num{V: 2}, true},
		{budget.Num{V: 3}, budget.Num{V: 2}, false},
		{budget.Num{V: 1, Err: overflow}, budget.Num{V: 2}, false},
		{budget.Num{V: 1}, budget.Num{V: 2, Err: overflow}, false},
	} {
		if got := c.a.IfAtMost(c.b, budget.Num{V: 1}, budget.Num{}).V == 1; got != c.want {
			t.Errorf("%v at most %v: want %t, got %t", c.a, c.b, c.want, got)
		}
	}
}
