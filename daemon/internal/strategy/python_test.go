package strategy_test

import (
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// crossover signals long on the second of walk's candles, and flat on the fifth.
const crossover = `
import taud
taud.run(lambda c: [{2: "long", 5: "flat"}.get(ms // 3600000, "keep") for ms in c["time"]], window=10)
`

func TestMissedFlatIsObeyedAndAMissedLongIsNot(t *testing.T) {
	b, _ := batch(t, 8)
	live := program(t, crossover, long)
	signals, err := b.Signals(t.Context(), live.Program)
	if err != nil {
		t.Fatal(err)
	}
	bars := b.Candles
	held := &strategy.Position{Quantity: 1}
	for i, step := range []struct {
		q    strategy.Request
		want core.Want
	}{
		{strategy.Request{Bar: bars[0]}, core.Keep},
		{strategy.Request{Bar: bars[2], History: bars[1:2]}, core.Keep},
		{strategy.Request{Bar: bars[3], Position: held}, core.Keep},
		{strategy.Request{Bar: bars[5], History: bars[4:5], Position: held}, core.Flat},
		{strategy.Request{Bar: bars[6], Position: held}, core.Flat}, // the last response may have been late
		{strategy.Request{Bar: bars[7]}, core.Keep},
		{strategy.Request{Bar: bars[7], Waiting: true}, core.Flat},
	} {
		step.q.Tick = uint64(i + 1)
		a := live.Ask(t.Context(), &step.q)
		b := signals.Ask(t.Context(), &step.q)
		if a.Want != step.want || a != b {
			t.Errorf("step %d: expected %s, found %+v live and %+v in columns", i, step.want, a, b)
		}
	}
}

func TestMissedShareIsSentOnceAndOnlyForItsOwnPosition(t *testing.T) {
	b, _ := batch(t, 8)
	live := program(t, `import taud
shares = {2: 0.1, 5: 0.5}
taud.run(lambda c: [{"want": "keep", "hold": shares.get(ms // 3600000)} for ms in c["time"]], window=10)
`, long)
	bars := b.Candles
	held := &strategy.Position{Quantity: 1, OpenedMS: bars[3].MS}
	q := &strategy.Request{Tick: 1, Bar: bars[5], History: bars[:5], Position: held}
	restarted := live.Ask(t.Context(), q) // an earlier process has seen these candles
	q.Missed = 5
	missed := live.Ask(t.Context(), q)
	if missed.KeepShare.String() != "0.5" || restarted != (core.Proposal{Want: core.Keep}) {
		t.Errorf("expected a share of 0.5, and none after a restart, found %+v and %+v", missed, restarted)
	}
}

func TestStrayPrintHarmsNothing(t *testing.T) {
	s := program(t, `
print("loading")
print({"tick": 1}, end="")
import os, taud
def wants(c):
    print("debug", end="")
    os.write(1, b'{"tick": 2, "want": "flat"}\n')
    return [{"want": "long", "size": 0.5, "why": "because"}] * len(c["close"])
taud.run(wants)
`, long)
	for tick := uint64(1); tick < 4; tick++ {
		p := s.Ask(t.Context(), question(tick))
		if p.Want != core.Long || p.Size.String() != "0.5" || p.Why != "because" {
			t.Errorf("tick %d: expected half a long with its reason, found %+v", tick, p)
		}
	}
}

func TestExceptionShowsTheUsersTraceback(t *testing.T) {
	for body, want := range map[string]string{
		"c['Close']": "line 3, in wants",
		"'long'":     "one signal for each candle, got only 'long'",
		"[]":         "must return 1 signals",
		"[True]":     `must be "long", "flat" or "keep", got True; convert a condition`,
		"True":       "one signal for each candle, got only True",
		"[None]":     `got None; return "keep" during the warm-up`,
	} {
		s := program(t, "import taud\ndef wants(c):\n    return "+body+"\ntaud.run(wants)", long)
		var stderr strings.Builder
		s.Stderr = &stderr
		p := s.Ask(t.Context(), question(1))
		got := stderr.String()
		if !strings.Contains(p.Missing, "exit status 1") || !strings.Contains(got, want) ||
			strings.Contains(got, "taud.py") {
			t.Errorf("%s: expected an exit and %q without frames of taud.py, found %+v, %s", body, want, p, got)
		}
	}
}

func TestServiceListensOnIPv6(t *testing.T) {
	free, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "[::1]:0")
	if err != nil {
		t.Skip("this machine has no IPv6 loopback address:", err)
	}
	if err := free.Close(); err != nil {
		t.Fatal(err)
	}
	startService(t, free.Addr().String())
}

// startService runs a Python strategy as a service on that address, and waits until it responds.
func startService(t *testing.T, address string) *strategy.HTTP {
	t.Helper()
	host, number, _ := net.SplitHostPort(address)
	command := program(t, crossover, long).Command
	service := exec.CommandContext(t.Context(), command[0], "-B", command[1])
	service.Env = append(os.Environ(), "HOST="+host, "PORT="+number, "PYTHONPATH=python")
	if err := service.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = service.Wait() })
	s := strategy.NewHTTP("http://"+address, "", long)
	t.Cleanup(func() { _ = s.Close() })
	for begun := time.Now(); s.Ask(t.Context(),
		&strategy.Request{Bar: walk(2)[0]}).Want != core.Keep; time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > long {
			t.Fatal("the service did not start")
		}
	}
	return s
}

func TestServiceRefusesWebPagesAndSurvivesBadRequests(t *testing.T) {
	address := port.Free(t)
	s := startService(t, address)
	url := "http://" + address
	bars := walk(2)
	good := string(question(1).Append(nil))
	for _, c := range []struct {
		origin, kind, body string
		status             int
	}{
		{"https://example.com", "application/json", good, http.StatusForbidden},
		{"", "text/plain", good, http.StatusUnsupportedMediaType},
		{"", "application/json", "{}", http.StatusBadRequest},
		{"", "application/json", "[", http.StatusBadRequest},
		{"", "application/json", `{"tick": 1, "bar": {"time": "now"}}`, http.StatusBadRequest},
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Content-Type", c.kind)
		if c.origin != "" {
			request.Header.Set("Origin", c.origin)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != c.status {
			t.Errorf("%+v: found status %d", c, response.StatusCode)
		}
	}
	p := s.Ask(t.Context(), &strategy.Request{Tick: 2, Bar: bars[1]})
	if p.Want != core.Long || s.Window() != 10 || !s.WantsHistory() {
		t.Errorf("expected long from a service with a window of 10 that always gets the history, found %+v, %d",
			p, s.Window())
	}
}
