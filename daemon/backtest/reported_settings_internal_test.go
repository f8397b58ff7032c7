package backtest

import (
	"strings"
	"testing"
)

func TestOnlyPlainParametersAreShown(t *testing.T) {
	for assignment, shown := range map[string]bool{
		"FAST=20": true, "K=-0.025": true, "EPS=1e-6": true, "TF=4h": true, "MODE=mean_revert": true, "E=": true,
		"W=10,20,50": true, "PAIR=BTC/USD": true, "MA=ema20": true, "MODEL=testdata/trades.csv": true,
		"API_KEY=1": false, "db_pw=abc": false, "Token=abc": false, "X=hunter22": false, "X=sk-9f3c": false,
		"X=https://a.example/hook": false, "X=1234567890123": false, "X=kQHaHWpuGOVjb": false, "X=two words": false,
	} {
		name, value, _ := strings.Cut(assignment, "=")
		if got := shownValue(name, value, "."); (got == value) != shown {
			t.Errorf("%s: want it shown: %t, got %q", assignment, shown, got)
		}
	}
}
