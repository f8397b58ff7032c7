package controlcmd_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
)

func TestKeepIsAWholePercentageWithItsSign(t *testing.T) {
	for text, want := range map[string]int{
		"1%": 1, "99%": 99, "0%": 0, "100%": 0, "50": 0, "0.5": 0, "0.5%": 0, "-5%": 0, "": 0,
	} {
		if got, err := controlcmd.ParseKeep(text); got != want || (err == nil) != (want > 0) {
			t.Errorf("%q: want %d, got %d and %v", text, want, got, err)
		}
	}
}

func TestReductionNamesAShareAndAPosition(t *testing.T) {
	for text, want := range map[string]controlcmd.Reduction{
		"keep=50% entry=1":   {KeepPercent: 50, EntryTick: 1},
		"keep=50% entry=0":   {},
		"keep=50%":           {},
		"keep=100% entry=1":  {},
		"keep=50% entry=1 x": {},
	} {
		if got, err := controlcmd.ParseReduction(text); got != want || (err == nil) != (want.EntryTick > 0) {
			t.Errorf("%q: want %+v, got %+v and %v", text, want, got, err)
		}
	}
}
