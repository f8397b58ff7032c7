package venue_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestBalanceBeyondTheFixedPointIsALowerBound(t *testing.T) {
	for _, c := range []struct {
		total, held string
		want        fixed.Value
	}{
		{"1.0000000019", "0", fixed.One + 1},
		{"9300000000", "0", fixed.Max},
		{"9300000000", "9299999999", fixed.One},
		{"1", "2", 0},
	} {
		if got, err := venue.ParseBalance(c.total, c.held); err != nil || got != c.want {
			t.Errorf("%s less %s: got %s, %v, want %s", c.total, c.held, got, err, c.want)
		}
	}
	for _, text := range []string{"", "1/3", "0x10", "1e999999999"} {
		if got, err := venue.ParseBalance(text); err == nil {
			t.Errorf("%q: got %s, want an error", text, got)
		}
	}
	if got := venue.AddBalances(fixed.Max, fixed.One); got != fixed.Max {
		t.Errorf("sum: got %s, want %s", got, fixed.Max)
	}
}
