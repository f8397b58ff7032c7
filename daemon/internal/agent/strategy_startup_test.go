package agent

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func TestStartMakesATestCallOnlyIfTheNewestCandleIsAnswered(t *testing.T) {
	s := setupWithScript(t, `import taud; taud.run(lambda c: c["Close"])`)
	s.Config.Strategy.Every = 1000 // so that the tick makes no real request
	d := alone(&daemon{Setup: s, bootID: "boot", stopLoop: func(error) {}})
	if err := listenOnAnyPort(t, d); err != nil {
		t.Fatal(err)
	}
	l, err := d.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = d.end(t.Context(), l, nil) }()
	if err := l.Tick(t.Context()); err != nil {
		t.Fatal(err)
	}

	const hour = 3_600_000
	d.Config.Tick.Interval = time.Hour
	d.Config.Strategy.Candles = &config.CandleSource{}
	d.host.Clock = &loop.Clock{Wall: func() time.Time { return time.UnixMilli(10 * hour) }}
	for _, c := range []struct {
		state core.StrategyState
		calls bool
	}{
		{core.StrategyState{}, false},
		{core.StrategyState{CandleMS: 8 * hour}, false},
		{core.StrategyState{CandleMS: 9 * hour, Unanswered: core.Unanswered{FromMS: 9 * hour}}, false},
		{core.StrategyState{CandleMS: 9 * hour}, true},
	} {
		d.startTestCall(t.Context(), &core.State{Strategy: c.state})
		if got := d.closers[testCall] != nil; got != c.calls {
			t.Fatalf("%+v: want a test call to be %t, got %t", c.state, c.calls, got)
		}
	}
	status := l.Status()
	problem := func() *v1alpha1.Problem { return new(d.reporter.Report(status, v1alpha1.PhaseRunning)).NoSignals() }
	waitFor(t, "a problem", func() bool {
		return problem() != nil && strings.Contains(problem().Detail, "KeyError: 'Close'")
	})
	status.Strategy.Responded = true
	if got := problem(); got != nil {
		t.Errorf("want no problem after a real response, got %q", got)
	}
}
