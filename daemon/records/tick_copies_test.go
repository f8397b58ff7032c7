package records_test

import (
	"reflect"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

func TestNextTickStaysAsItWasWhileLaterTicksAreRead(t *testing.T) {
	for _, dir := range keptLedgers(t) {
		var want, got []*core.Tick
		err := records.ReadAll(t.Context(), dir, func(r *records.Record) error {
			if r.Kind != ledger.KindTick {
				return nil
			}
			decoded, err := r.Tick()
			if err != nil {
				return err
			}
			copied, err := r.NextTick()
			want = append(want, decoded)
			got = append(got, copied)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for i := range want {
			if !reflect.DeepEqual(want[i], got[i]) {
				t.Fatalf("%s: tick %d has changed after it was returned", dir, want[i].Tick)
			}
		}
	}
}

func TestTickSharesMemoryOnlyThroughExportedPointersAndSlices(t *testing.T) {
	var check func(path string, typ reflect.Type, exported bool)
	check = func(path string, typ reflect.Type, exported bool) {
		switch kind := typ.Kind(); kind {
		case reflect.Map, reflect.Interface:
			t.Errorf("%s is a %s, which NextTick does not copy", path, kind)
		case reflect.Pointer, reflect.Slice:
			if !exported {
				t.Errorf("%s is an unexported %s, which NextTick does not copy", path, kind)
			}
			check(path, typ.Elem(), exported)
		case reflect.Array:
			check(path, typ.Elem(), exported)
		case reflect.Struct:
			for field := range typ.Fields() {
				isDecoded := field.Tag.Get("json") != "-" && (field.IsExported() || field.Anonymous)
				if isDecoded {
					check(path+"."+field.Name, field.Type, exported && field.IsExported())
				}
			}
		}
	}
	check("Tick", reflect.TypeFor[core.Tick](), true)
}
