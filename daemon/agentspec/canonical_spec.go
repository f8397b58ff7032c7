package agentspec

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// ForDaemon returns the part of a resource that the daemon reads at startup, in a canonical form:
// derived values are filled in, and 60s equals 1m. The holding time and the cooldown are in ticks.
// A field stays absent if its absence has a meaning: oracle.maxAgeHeld, the slippage limit at an
// exchange, and the holding time of a user's strategy. The operator mounts the result, so a pod
// restarts whenever it changes. The configuration's digest is computed from it too.
//
// It omits what only the operator acts on, what reaches a running daemon through its Lease (onStop,
// logLevel and ledger.retention), and a venue that has no effect. A new field is included
// unless it is cleared here.
func ForDaemon(td *v1alpha1.TauDaemon) *v1alpha1.TauDaemon {
	s := td.Spec.DeepCopy()
	e := Effective(&td.Spec)
	s.Tick.Deadline = e.Tick.Deadline
	s.Lease.Duration = e.Lease.Duration
	s.Oracle.MinQuorum = &e.Oracle.MinQuorum
	s.Economics.Capital = e.Economics.Capital
	s.Economics.FeeBpsBuy = &e.Economics.FeeBpsBuy
	s.Economics.FeeBpsSell = &e.Economics.FeeBpsSell
	if !SlippageFollowsPolicy(s) {
		s.Economics.SlippageBpsLimit = &e.Economics.SlippageBpsLimit
	}
	s.Risk.MaxPositionQuantity = e.Risk.MaxPositionQuantity
	if e.Risk.MaxPositionTicks != NoHoldingLimit {
		s.Risk.MaxPositionTicks = new(int32(e.Risk.MaxPositionTicks))
	}
	s.Risk.MaxHoldingTime = ""
	s.Risk.CooldownTicks = &e.Risk.CooldownTicks
	s.Risk.Cooldown = ""
	s.Risk.MaxDrawdownBps = &e.Risk.MaxDrawdownBps
	s.Strategy = Strategy(s)
	named := s.Strategy.Candles
	s.Strategy.Candles = ""
	if named != candles(s) { // naming the default changes nothing
		s.Strategy.Candles = named
	}

	s.Suspend = false
	s.OnStop = ""
	s.LogLevel = ""
	s.Ledger = v1alpha1.LedgerSpec{Archive: s.Ledger.Archive}
	s.Pod = v1alpha1.PodSpec{}
	s.Engine.Specs = nil
	if p := s.Strategy.Program; p != nil {
		*p = v1alpha1.ProgramStrategy{Command: p.Command, Image: p.Image}
	}
	if s.Mode == v1alpha1.ModeLive {
		s.Venue.Paper = v1alpha1.PaperVenue{}
	} else {
		s.Venue = paperVenue(s)
		s.Venue.Paper.Latency = cmp.Or(s.Venue.Paper.Latency, "0s")
	}
	each(s, func(_ string, d *v1alpha1.Duration) { *d = text(d.Value().Truncate(time.Millisecond)) })
	each(s, func(_ string, d *v1alpha1.Decimal) {
		if v, err := fixed.Parse(string(*d)); err == nil {
			*d = v1alpha1.Decimal(v.String())
		}
	})
	return &v1alpha1.TauDaemon{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: "TauDaemon"},
		ObjectMeta: metav1.ObjectMeta{Name: td.Name, Namespace: td.Namespace},
		Spec:       *s,
	}
}

// paperVenue returns the part of spec.venue that affects a Paper agent. The exchange's name
// selects defaults.
func paperVenue(s *v1alpha1.TauDaemonSpec) v1alpha1.VenueSpec {
	v := v1alpha1.VenueSpec{Paper: s.Venue.Paper}
	switch {
	case s.Venue.Kraken != nil:
		v.Kraken = &v1alpha1.KrakenVenue{}
	case s.Venue.Binance != nil:
		v.Binance = &v1alpha1.BinanceVenue{}
	}
	return v
}

// each calls visit for every field of type T that is set in the spec, with the field's path.
func each[T any](s *v1alpha1.TauDaemonSpec, visit func(path string, field *T)) {
	var walk func(path string, v reflect.Value)
	walk = func(path string, v reflect.Value) {
		switch {
		case v.Type() == reflect.TypeFor[T]():
			visit(path, v.Addr().Interface().(*T))
		case v.Kind() == reflect.Pointer:
			walk(path, v.Elem())
		case v.Kind() == reflect.Slice:
			for i := range v.Len() {
				walk(fmt.Sprintf("%s[%d]", path, i), v.Index(i))
			}
		case v.Kind() == reflect.Struct:
			for field, value := range v.Fields() {
				switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
				case value.IsZero():
				case name != "":
					walk(path+"."+name, value)
				case field.Anonymous:
					walk(path, value)
				}
			}
		}
	}
	walk("spec", reflect.ValueOf(s))
}
