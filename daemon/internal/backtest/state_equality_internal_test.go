package backtest

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// amounts are the fields that may differ between a quiet tick that has run and one that is omitted.
// Before you add one, make core.State.Endures or a function beside it cover each effect that the
// field has on a tick.
var amounts = strings.Fields(`
	Tick RegularMS LastPrice Covered.MS TradePnL RealizedPnL Burned Cash Peak Fallback
	Position.Cost Position.Entry Position.EntryTick Position.ExtraTicks Position.SkippedTicks Position.High
	Position.Reserve.Amount Position.Reserve.StopBps Position.Reserve.EmergencyBps
	Strategy.CandleMS Strategy.Stop Strategy.Target Strategy.Opened.MS Strategy.Opened.Why
	Trades.Day Trades.Count Losses.MS Losses.Amount DayStart.Day DayStart.Equity DayStart.Last DayStart.AboveOpen
	Journal.Unseen Journal.LostMS Journal.MS Journal.Day Journal.Cost Journal.Highs.MS Journal.Highs.Price
	Journal.Events.MS Journal.Events.Day Journal.Events.Kind Journal.Events.Profit Journal.Events.Gain
	Journal.Horizon.MS Journal.Horizon.Day Journal.Horizon.Kind Journal.Horizon.Profit Journal.Horizon.Gain
	Journal.Runs.Key Journal.Runs.Bits Journal.Runs.Day Journal.Runs.Until Journal.Runs.Since Journal.Runs.Facts`)

func TestEachFieldOfTheStateIsAnAmountOrPartOfTheMode(t *testing.T) {
	t.Parallel()
	var a, b core.State
	eachField("", reflect.ValueOf(&a).Elem(), reflect.ValueOf(&b).Elem(), func(path string, v reflect.Value) {
		switch {
		case v.CanInt():
			v.SetInt(1)
		case v.CanUint():
			v.SetUint(1)
		case v.Kind() == reflect.Bool:
			v.SetBool(true)
		case v.Kind() == reflect.String:
			v.SetString("changed")
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		default:
			t.Fatalf("%s is a %s, which this test can't change yet", path, v.Kind())
		}
		switch isAmount := slices.Contains(amounts, path[1:]); {
		case !isAmount && sameMode(&a, &b):
			t.Errorf("sameMode ignores State%s; add it in state_equality.go", path)
		case isAmount && (!sameMode(&a, &b) || sameAmounts(&a, &b)):
			t.Errorf("expected that only sameAmounts compares State%s", path)
		}
		v.SetZero()
	})
	if !sameMode(&a, &b) || !sameAmounts(&a, &b) {
		t.Error("expected that equal states are the same")
	}
}

// eachField visits the innermost fields of b. It gives each slice of a and b one element.
func eachField(path string, a, b reflect.Value, visit func(string, reflect.Value)) {
	if a.Kind() == reflect.Slice {
		a.Set(reflect.MakeSlice(a.Type(), 1, 1))
		b.Set(reflect.MakeSlice(a.Type(), 1, 1))
	}
	switch a.Kind() {
	case reflect.Struct:
		for i := range a.NumField() {
			name := "." + a.Type().Field(i).Name
			if a.Type().Field(i).Anonymous { // Its fields are promoted.
				name = ""
			}
			eachField(path+name, a.Field(i), b.Field(i), visit)
		}
	case reflect.Array, reflect.Slice:
		for i := range a.Len() {
			eachField(path, a.Index(i), b.Index(i), visit)
		}
	default:
		visit(path, b)
	}
}
