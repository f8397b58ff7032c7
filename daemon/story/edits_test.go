package story

import (
	"reflect"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

func TestEditIsNamedByTheManifestsField(t *testing.T) {
	for want, edit := range map[string]func(*core.Boot){
		"": func(*core.Boot) {},
		"An edit changed risk.stopLossBps from 200 to 300.": func(b *core.Boot) { b.Params.Risk.Stops.LossBps = 300 },
		"An edit removed risk.stopLossBps.":                 func(b *core.Boot) { b.Params.Risk.Stops.LossBps = 0 },
		"An edit set tick.interval to 1h.":                  func(b *core.Boot) { b.IntervalMS = 3_600_000 },
		"An edit set tick.interval to 1m30s.":               func(b *core.Boot) { b.IntervalMS = 90_000 },
		"An edit changed rule a.":                           func(b *core.Boot) { b.Params.OwnerRules[0].Exit = true },
		"An edit added rule b and removed rule a.":          func(b *core.Boot) { b.Params.OwnerRules[0].Name = "b" },

		"An edit changed quarantine.release from Auto to Manual.": func(b *core.Boot) {
			b.Params.ManualRelease = true
		},
		"An edit added price source a.": func(b *core.Boot) {
			b.Oracle.Sources = []core.PriceSource{{Name: "a"}}
		},

		"An edit changed a setting that the ledger does not record.": func(b *core.Boot) { b.Config = "other" },
		"The daemon went from version 1 to 2.": func(b *core.Boot) {
			b.Version = "2"
			b.LogicVersion++
			b.IntervalMS = 1000 // The older release did not record it.
		},
		"The daemon went from version 1 to 2. That or an edit changed economics.feeBpsBuy from 0 to 80.": func(
			b *core.Boot,
		) {
			b.Version = "2"
			b.Params.Costs.FeeBpsBuy = 80
		},
	} {
		boot := func() *core.Boot {
			return &core.Boot{Version: "1", Params: core.Params{
				Risk:       guard.RiskLimits{Stops: guard.StopLimits{LossBps: 200}},
				OwnerRules: []rules.Rule{{Name: "a"}},
			}}
		}
		after := boot()
		edit(after)
		if got := describeEdit(boot(), after); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestAbsentHoldingLimitIsNoNumberAndNoEdit(t *testing.T) {
	const changed = "changed risk.maxPositionTicks (or maxHoldingTime, in ticks) from "
	boot := func(logic int, ticks uint64) *core.Boot {
		return &core.Boot{LogicVersion: logic, Params: core.Params{Risk: guard.RiskLimits{MaxPositionTicks: ticks}}}
	}
	for _, c := range []struct {
		before, after *core.Boot
		want          string
	}{
		{boot(25, 1_000_000), boot(26, agentspec.NoHoldingLimit), ""},
		{boot(25, 1_000_000), boot(26, 1_000_000), ""},
		{boot(25, 1_000_000), boot(26, 20), changed + "1000000 to 20"},
		{boot(25, 20), boot(26, agentspec.NoHoldingLimit), changed + "20 to no limit"},
		{boot(26, 1_000_000), boot(26, agentspec.NoHoldingLimit), changed + "1000000 to no limit"},
		{boot(26, agentspec.NoHoldingLimit), boot(26, 20), changed + "no limit to 20"},
	} {
		if got := Changes(c.before, c.after); got != c.want {
			t.Errorf("want %q, got %q", c.want, got)
		}
	}
}

func TestSettingsExistInTheManifest(t *testing.T) {
	for _, s := range settingsOf(&core.Boot{}) {
		if s.opaque {
			continue
		}
		path, _, _ := strings.Cut(s.name, " ")
		within := reflect.TypeFor[v1alpha1.TauDaemonSpec]()
		for name := range strings.SplitSeq(path, ".") {
			if within = memberOf(within, name); within == nil {
				t.Fatalf("want a field of the manifest, got %s", path)
			}
		}
	}
}

// memberOf returns the type of a struct's member with that name in JSON, or nil.
func memberOf(t reflect.Type, name string) reflect.Type {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	for f := range t.Fields() {
		if tag, _, _ := strings.Cut(f.Tag.Get("json"), ","); tag == name {
			return f.Type
		}
	}
	return nil
}
