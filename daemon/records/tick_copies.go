package records

import (
	"reflect"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// NextTick is [Record.Tick] at nearly the speed of [Record.Glance], for a caller that keeps or changes
// every tick of a ledger. It ends the validity of the last result of Glance.
func (r *Record) NextTick() (*core.Tick, error) {
	s := r.shape()
	if s == nil {
		return r.Tick()
	}
	return s.copyTick(), nil
}

// copyTick returns a copy of the shape's tick that shares no memory with it.
func (s *shape) copyTick() *core.Tick {
	if s.detach == nil {
		s.detach = detacher(reflect.ValueOf(&s.tick))
	}
	t := &s.tick
	s.detach(reflect.ValueOf(&t).Elem())
	return t
}

// detacher returns a function that replaces each pointer and slice in a value with a copy. It returns nil
// if sample has none. The function serves every value of sample's shape, and visits only what is set there,
// which is a small part of a tick's fields. A test checks that a tick has no other kind of shared memory.
func detacher(sample reflect.Value) func(reflect.Value) {
	if sample.IsZero() {
		return nil
	}
	switch sample.Kind() {
	case reflect.Pointer:
		inner := detacher(sample.Elem())
		return func(v reflect.Value) {
			own := reflect.New(v.Type().Elem())
			own.Elem().Set(v.Elem())
			if inner != nil {
				inner(own.Elem())
			}
			v.Set(own)
		}
	case reflect.Slice:
		elements := partsDetacher(sample, sample.Len(), reflect.Value.Index)
		return func(v reflect.Value) {
			own := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
			reflect.Copy(own, v)
			if elements != nil {
				elements(own)
			}
			v.Set(own)
		}
	case reflect.Array:
		return partsDetacher(sample, sample.Len(), reflect.Value.Index)
	case reflect.Struct:
		return partsDetacher(sample, sample.NumField(), reflect.Value.Field)
	}
	return nil
}

// partsDetacher is detacher for the n elements or fields of sample, which part returns.
func partsDetacher(sample reflect.Value, n int, part func(reflect.Value, int) reflect.Value) func(reflect.Value) {
	var indexes []int
	var detachers []func(reflect.Value)
	for i := range n {
		if p := part(sample, i); p.CanSet() {
			if detach := detacher(p); detach != nil {
				indexes = append(indexes, i)
				detachers = append(detachers, detach)
			}
		}
	}
	if indexes == nil {
		return nil
	}
	return func(v reflect.Value) {
		for at, i := range indexes {
			detachers[at](part(v, i))
		}
	}
}

// TickDecoder gives the speed of [Record.NextTick] to a caller that scans a ledger itself. The zero value
// is ready for use.
type TickDecoder struct{ decoder Decoder }

// Decode returns the tick in a record, which the caller may keep and change. It returns nil for an incomplete or
// unusual record, and for one with books, so that the caller judges those by its own rules.
func (d *TickDecoder) Decode(raw *ledger.Record) *core.Tick {
	r := recordOf(raw)
	r.decoder = &d.decoder
	if r.HasBooks() {
		return nil
	}
	if s := r.shape(); s != nil {
		return s.copyTick()
	}
	return nil
}
