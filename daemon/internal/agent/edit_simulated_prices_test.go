package agent

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestSimulatedPricesKeepTheirStepDuringATrade(t *testing.T) {
	setup := func(source string) *Setup {
		s, err := readSetup(configtest.New(t, config.Machine{}, configtest.Simulated,
			"oracle: {sources: [{name: a, "+source+"}]}"))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for _, c := range []struct {
		before, after string
		held          fixed.Value
		waits         bool
	}{
		{"simulated: {stepBps: 20}", "simulated: {}", 1, true},
		{"simulated: {stepBps: 0}", "simulated: {}", 1, true},
		{"simulated: {stepBps: 1000}", "simulated: {}", 1, true},
		{"simulated: {stepBps: 20}", "simulated: {}", 0, false},
		{"simulated: {}", "simulated: {}", 1, false},
		{"simulated: {}", "simulated: {seed: 1}", 1, false},
		{"simulated: {}", "replay: {series: sp500-daily}", 1, false},
	} {
		before := setup(c.before)
		after := setup(c.after)
		active := after.settingsAfter(&replay.Replayer{Boot: &core.Boot{}, State: core.State{
			Tick:      300,
			LastPrice: before.Sources[0].Poll(t.Context(), 300, 1).Price,
			Position:  core.Position{Qty: c.held},
			Capital:   before.Config.Params.Capital,
			Specs:     core.SpecDigests(before.Texts),
		}})
		want := after.Sources[0].Poll(t.Context(), 301, 1).Price
		if c.waits {
			want = before.Sources[0].Poll(t.Context(), 301, 1).Price
		}
		got := active.sources[0].Poll(t.Context(), 301, 1).Price
		if got != want || (len(active.waiting) > 0) != c.waits {
			t.Errorf("%+v: want the price %s, got %s and the waiting edits %q", c, want, got, active.waiting)
		}
	}
}
