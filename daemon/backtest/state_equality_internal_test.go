package backtest

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestSameStateComparesEveryField(t *testing.T) {
	t.Parallel()
	var a, b core.State
	eachField("State", reflect.ValueOf(&a).Elem(), reflect.ValueOf(&b).Elem(), func(path string, v reflect.Value) {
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
		if sameState(&a, &b) {
			t.Errorf("sameState ignores %s; add it in state_equality.go", path)
		}
		v.SetZero()
	})
	if !sameState(&a, &b) {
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
			eachField(path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i), visit)
		}
	case reflect.Array, reflect.Slice:
		for i := range a.Len() {
			eachField(fmt.Sprintf("%s[%d]", path, i), a.Index(i), b.Index(i), visit)
		}
	default:
		visit(path, b)
	}
}
