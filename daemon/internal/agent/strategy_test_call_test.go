package agent

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// setupWithScript returns the setup of an agent whose strategy is a Python script.
func setupWithScript(t *testing.T, script string) *Setup {
	t.Helper()
	sandboxtest.Need(t)
	dir := folder(t, configtest.Program(tier.Program(t, "python3"), "main.py"))
	put(t, dir, "main.py", script)
	put(t, secretOf(dir), "token", "private")
	s, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestTryProgramReportsTheCauseAndThenTheOutput(t *testing.T) {
	const (
		failed  = `^the strategy failed a test call with made-up bars: `
		offline = `^not tried, because the program needs the network$`
		keeps   = `import taud; taud.run(lambda c: ["keep"] * len(c["close"])`
	)
	for name, c := range map[string]struct{ script, want string }{
		"correct":        {keeps + `)`, `^<nil>$`},
		"syntax error":   {`def`, failed + `.*SyntaxError.*\n.*main.py", line 1`},
		"typo":           {`import taud; taud.run(lambda c: c["Close"])`, failed + `.*KeyError: 'Close'\nTraceback`},
		"typo in review": {keeps + `, review=lambda c, i, s, p: p["x"])`, failed + `.*\nTraceback(?s:.*)KeyError`},
		"invalid signal": {`input(); print('{"tick": 1, "want": "up"}')`, failed + `want: `},
		"much output":    {`exit("a\n" * 99 + "\x1b[2J")`, failed + `.*\n(a\n){39} \[2J$`},
		"writes a file":  {`open("main.py", "a")`, failed + `.*PermissionError`},
		"reads a key":    {`open("secrets/secret/token")`, failed + `.*PermissionError`},
		"opens a socket": {`import socket; socket.socket()`, offline},
	} {
		t.Run(name, func(t *testing.T) {
			err := setupWithScript(t, c.script).TryProgram(t.Context())
			if !regexp.MustCompile(c.want).MatchString(fmt.Sprint(err)) {
				t.Errorf("want an error that matches %#q, got %v", c.want, err)
			}
			if got := errors.Is(err, ErrNotTried); got != (c.want == offline) {
				t.Errorf("want ErrNotTried to be %t, got %v", !got, err)
			}
		})
	}
}

func TestTryProgramFailsAtADeadlineButNotWhenCanceled(t *testing.T) {
	s := setupWithScript(t, "import sys; sys.stdin.read()")
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := s.TryProgram(ctx); err == nil || errors.Is(err, ErrNotTried) {
		t.Errorf("want a failure at the deadline, got %v", err)
	}
	ctx, cancel = context.WithCancel(t.Context())
	cancel()
	if err := s.TryProgram(ctx); !errors.Is(err, ErrNotTried) {
		t.Errorf("want ErrNotTried when canceled, got %v", err)
	}
}

func TestTryProgramWaitsForAScriptThatPrintsWhileItLoads(t *testing.T) {
	tier.Full(t)
	s := setupWithScript(t, `import taud, time; print("loading"); time.sleep(11); `+
		`taud.run(lambda c: ["keep"] * len(c["close"]))`)
	if err := s.TryProgram(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestTryProgramCallsOnlyASandboxedProgram(t *testing.T) {
	for _, c := range []config.Strategy{{}, {HTTP: "http://127.0.0.1:1"}, {Exec: []string{"false"}, Unconfined: true}} {
		s := Setup{Config: &config.Config{Strategy: c}}
		if err := s.TryProgram(t.Context()); !errors.Is(err, ErrNotTried) {
			t.Errorf("%+v: want ErrNotTried, got %v", c, err)
		}
	}
}

func TestMadeUpRequestHasOnlyClosedBars(t *testing.T) {
	c := &config.Config{Strategy: config.Strategy{History: 2, Series: []config.Series{
		{Name: "hours", Interval: time.Hour, History: 2}, {Name: "days", Interval: 24 * time.Hour, History: 1},
	}}}
	c.Tick.Interval = 4 * time.Hour
	request := madeUpRequest(c, c.Strategy.History+1, time.Date(2026, 1, 15, 14, 30, 0, 0, time.UTC), 3000*fixed.One)
	opens := func(bars ...strategy.Bar) (times []string) {
		for _, bar := range bars {
			times = append(times, time.UnixMilli(bar.MS).UTC().Format("Jan 2 15:04"))
		}
		return times
	}
	want := map[string][]string{
		"history": {"Jan 15 00:00", "Jan 15 04:00"}, "bar": {"Jan 15 08:00"}, "close": {"3000"},
		"hours": {"Jan 15 10:00", "Jan 15 11:00"}, "days": {"Jan 14 00:00"},
	}
	got := map[string][]string{
		"history": opens(request.History...), "bar": opens(request.Bar), "close": {request.Bar.Close.String()},
		"hours": opens(request.Series[0].Bars...), "days": opens(request.Series[1].Bars...),
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("request (-want +got):\n%s", diff)
	}
}

func TestTestPriceComesFromASourceOrIs100(t *testing.T) {
	c, err := loader(folder(t, "oracle: {sources: [{name: a, replay: {series: sp500-daily}}]}"))()
	if err != nil {
		t.Fatal(err)
	}
	if got := testPrice(t.Context(), c); got < 1000*fixed.One {
		t.Errorf("want the recording's first price, which is above 1000, got %v", got)
	}
	if got := testPrice(t.Context(), &config.Config{}); got != 100*fixed.One {
		t.Errorf("want 100 without a source, got %v", got)
	}
}
