package manifest_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

func kept(conditions ...string) string {
	g, err := manifest.ParseGrid([]string{
		"strategy.program.env[FAST].value=5,10", "strategy.program.command[2]=9,10", "market=ETH/USD",
	})
	if err == nil {
		err = g.Keep(conditions)
	}
	if err != nil {
		return err.Error()
	}
	var all []string
	for i := range g.Len() {
		all = append(all, g.At(i)[0].Value+"/"+g.At(i)[1].Value)
	}
	return "kept " + strings.Join(all, " ") + "."
}

func TestConditionRemovesCombinations(t *testing.T) {
	for conditions, want := range map[string]string{
		"FAST<command[2]":               "kept 5/9 5/10.",
		"fast <= command[2];fast > 5.5": "kept 10/10.",
		"FAST>10":                       "found none of 4",
		"FAS<1":                         "found it in 0 of",
		"program<1":                     "found it in 2 of",
		"market<1":                      `expected numbers in market, found "ETH/USD"`,
		"1<FAST<9":                      "expected one comparison",
	} {
		if got := kept(strings.Split(conditions, ";")...); !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got %q", conditions, want, got)
		}
	}
}

func FuzzACondition(f *testing.F) {
	f.Add("FAST<command[2]")
	f.Fuzz(func(t *testing.T, condition string) {
		if got := kept(condition); got == "kept ." {
			t.Errorf("%q: want a combination or an error, got neither", condition)
		}
	})
}
