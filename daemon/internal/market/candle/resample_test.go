package candle_test

import (
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

func TestResampleMakesOnlyWholeCandles(t *testing.T) {
	for _, c := range []struct {
		name  string
		opens []int64
		want  string
	}{
		{"whole", []int64{30, 40, 50}, "[{30 30 55 25 51 45000000000.75}]"},
		{"partial ends", []int64{20, 30, 40, 50, 60, 70}, "[{30 30 55 25 51 45000000000.75}]"},
		{"too few", []int64{30, 40}, "[]"},
		{"a gap", []int64{30, 110}, "[{30 30 35 25 31 15000000000.25} {90 110 115 105 111 15000000000.25}]"},
		{"one that closes too late", []int64{30, 40, 55}, "[{30 30 45 25 41 30000000000.5}]"},
	} {
		var short []candle.Candle
		for _, ms := range c.opens {
			price := func(above int64) fixed.Value { return fixed.Value(ms+above) * fixed.One }
			short = append(short, candle.Candle{
				MS: ms, Open: price(0), High: price(5), Low: price(-5), Close: price(1), Volume: "15000000000.25",
			})
		}
		if got := fmt.Sprint(candle.Resample(short, 10, 30)); got != c.want {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}
