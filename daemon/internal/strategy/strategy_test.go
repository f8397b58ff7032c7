package strategy_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// long is a time within which any machine answers.
const long = time.Minute

func question(tick uint64) *strategy.Request {
	q := &strategy.Request{Tick: tick, Time: time.UnixMilli(1_700_000_000_000),
		Price: strategy.Number(fixed.MustParse("1667.25"))}
	price := fixed.Value(q.Price)
	q.Bar = strategy.Bar{MS: 1_699_999_940_000, Open: price, High: price, Low: price, Close: price, Volume: "12.5"}
	return q
}

func TestQuestionIsTheDocumentedOne(t *testing.T) {
	q := question(4711)
	q.Bar.Low = fixed.MustParse("1666.5")
	q.Bar.Close = fixed.MustParse("1666.5")
	q.Position = &strategy.Position{
		Quantity: strategy.Number(fixed.MustParse("0.5")),
		Entry:    strategy.Number(fixed.MustParse("1650.1")),
		Ticks:    12,
	}
	q.May.Why = "a position is held"
	want := `{"tick":4711,"time":"2023-11-14T22:13:20.000Z","price":1667.25,` +
		`"bar":{"time":1699999940000,"open":1667.25,"high":1667.25,"low":1666.5,"close":1666.5,"volume":12.5},` +
		`"position":{"quantity":0.5,"entry":1650.1,"ticks":12,"profit":0},"may":{"enter":false,"why":"a position is held"}}`
	if got := string(q.Append(nil)); got != want {
		t.Fatalf("expected %s\nfound    %s", want, got)
	}
	q.Position = nil
	q.May.Why = ""
	q.History = []strategy.Bar{q.Bar, q.Bar}
	bar := `{"time":1699999940000,"open":1667.25,"high":1667.25,"low":1666.5,"close":1666.5,"volume":12.5}`
	want = `{"tick":4711,"time":"2023-11-14T22:13:20.000Z","price":1667.25,"bar":` + bar +
		`,"position":null,"may":{"enter":false},` + `"history":[` + bar + "," + bar + `]}`
	if got := string(q.Append(nil)); got != want {
		t.Fatalf("expected %s\nfound    %s", want, got)
	}
}

func TestOnlyAnAnswerToTheQuestionIsAProposal(t *testing.T) {
	for answer, want := range map[string]string{
		`{"tick": 7, "want": "long", "why": "because"}`: "",
		` {"want":"keep","tick":7,"more":[1]} `:         "",
		`{"tick": 6, "want": "long"}`:                   "a different tick",
		`{"want": "long"}`:                              "tick: expected 7",
		`{"tick": "7", "want": "long"}`:                 "tick: expected the number 7",
		`{"Tick": "7", "want": "long"}`:                 "tick: expected the number 7",
		`{"tick": 7, "want": "long", "args": [1]}`:      "args: expected a list of strings",
		`{"tick": 7, "want": "LONG!"}`:                  "long, flat or keep",
		`{"tick": 7, "want": 1}`:                        "want: expected a string",
		`long`:                                          "of something else",
		``:                                              "of something else",
		`{"tick": 7, "want": "long"` + strings.Repeat(" ", strategy.MaxResponseBytes) + `}`: "at most",
	} {
		p, err := strategy.ParseProposal([]byte(answer), 7)
		if want == "" && (err != nil || p.Want == "") ||
			want != "" && (err == nil || !strings.Contains(err.Error(), want) || p.Want != "") {
			t.Errorf("%.60q: expected the error %q, found %+v, %v", answer, want, p, err)
		}
	}
	p, err := strategy.ParseProposal(fmt.Appendf(nil, `{"tick":7,"want":"keep","why":%q}`, strings.Repeat("ü", 300)), 7)
	if err != nil || len([]rune(p.Why)) != 280 {
		t.Errorf("expected a reason of 280 characters, found %d, %v", len([]rune(p.Why)), err)
	}
}

// TestReasonSendsNoCommandsToATerminal: taud why and kubectl tau print the reason.
func TestReasonSendsNoCommandsToATerminal(t *testing.T) {
	const why = `\u001b[2J\u001b]0;x\u0007bought\nnothing \u202e\u00fc`
	const want = " [2J ]0;x bought nothing  ü"
	answer, err := strategy.ParseProposal([]byte(`{"tick": 7, "want": "keep", "why": "`+why+`"}`), 7)
	if err != nil || answer.Why != want {
		t.Errorf("an answer: expected %q, found %q, %v", want, answer.Why, err)
	}
	if pushed, err := strategy.ParsePushed([]byte(`{"want": "keep", "why": "` + why + `"}`)); err != nil ||
		pushed.Why != want {
		t.Errorf("a push: expected %q, found %q, %v", want, pushed.Why, err)
	}
}

func FuzzParseProposal(f *testing.F) {
	f.Add([]byte(`{"tick": 7, "want": "flat", "review": true, "failed": "KeyError()"}`), uint64(7))
	f.Add([]byte(`{"tick": 7, "want": "long", "review": 1, "failed": {}}`), uint64(7))
	f.Add([]byte(`{"tick": 7, "want": "long", "why": "because"}`), uint64(7))
	f.Fuzz(func(t *testing.T, answer []byte, tick uint64) {
		p, err := strategy.ParseProposal(answer, tick)
		if err == nil && p.Want != core.Long && p.Want != core.Flat && p.Want != core.Keep {
			t.Fatalf("%q was read as %+v", answer, p)
		}
	})
}

func TestServiceIsAsked(t *testing.T) {
	var status int
	var answer string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q struct{ Tick uint64 }
		if err := json.NewDecoder(r.Body).Decode(&q); err != nil || r.Method != http.MethodPost || q.Tick != 7 {
			t.Errorf("expected the question of tick 7 by POST, found %s, %+v, %v", r.Method, q, err)
		}
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
		fmt.Fprint(w, answer)
	}))
	defer server.Close()
	s := strategy.NewHTTP(server.URL, "", long)
	defer s.Close()
	for _, c := range []struct {
		status       int
		answer, want string
	}{
		{500, "no", "expected status 200, found 500"},
		{302, "", "the service could not be reached"},
		{200, "no", "2 bytes of something else"},
		{200, `{"tick": 7, "want": "flat"}`, ""},
	} {
		status = c.status
		answer = c.answer
		if !s.WantsHistory() {
			t.Error("it was never answered, and wants no history")
		}
		p := s.Ask(t.Context(), question(7))
		if !strings.Contains(p.Missing, c.want) || (c.want == "") != (p.Want == core.Flat) {
			t.Errorf("status %d, answer %q: expected %q, found %+v", c.status, c.answer, c.want, p)
		}
	}
	if s.WantsHistory() {
		t.Error("it was answered, and wants history")
	}
	server.Close()
	if p := s.Ask(t.Context(), question(7)); p.Missing != "the service could not be reached" {
		t.Errorf("expected a service that is gone, found %+v", p)
	}
	if !s.WantsHistory() {
		t.Error("it may have been started again, and wants no history")
	}
}

// TestServiceGetsTheTokenAsItsOwnerAllows: the token is read at every question, and goes to no
// other host.
func TestServiceGetsTheTokenAsItsOwnerAllows(t *testing.T) {
	var got string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r.Header.Get("Authorization")
		fmt.Fprint(w, `{"tick": 7, "want": "keep"}`)
	}))
	defer server.Close()
	dir := t.TempDir()
	put := func(name, text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := strategy.NewHTTP(server.URL, credential.File(filepath.Join(dir, "token")), long)
	defer s.Close()
	put("token", "first")
	p := s.Ask(t.Context(), question(7))
	if !strings.Contains(p.Missing, "expected 127.0.0.1 in allowed-hosts") || got != "" {
		t.Errorf("expected no question without the owner's word, found %+v, %q", p, got)
	}
	put("allowed-hosts", "127.0.0.1")
	for _, token := range []string{"first", "second"} {
		put("token", token+"\n")
		if p := s.Ask(t.Context(), question(7)); p.Want != core.Keep || got != "Bearer "+token {
			t.Errorf("expected the token %q, found %q, %+v", token, got, p)
		}
	}
}

// program returns a strategy that runs a Python program.
func program(t *testing.T, source string, timeout time.Duration) *strategy.Exec {
	t.Helper()
	python := tier.Program(t, "python3")
	file := filepath.Join(t.TempDir(), "strategy.py")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	s := strategy.NewExec(strategy.Program{
		Command: []string{python, file},
		Dir:     t.TempDir(),
		Timeout: timeout,
		Pause:   time.Second,
		Log:     logr.Discard(),
	})
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func TestProgramIsAskedAndStartedAgain(t *testing.T) {
	t.Setenv("KRAKEN_SECRET", "hidden")
	s := program(t, `
import json, os, sys
for n, line in enumerate(sys.stdin):
    q = json.loads(line)
    if q["tick"] == 3: sys.exit(7)
    print(json.dumps({"tick": q["tick"], "want": "long", "why": "%d, sees %s" % (n, os.environ.get("KRAKEN_SECRET"))}))
`, long)
	for tick := uint64(1); tick < 3; tick++ {
		if first := s.WantsHistory(); first != (tick == 1) {
			t.Errorf("tick %d: wants history: %t", tick, first)
		}
		p := s.Ask(t.Context(), question(tick))
		if p.Want != core.Long || p.Why != fmt.Sprintf("%d, sees None", tick-1) {
			t.Fatalf("tick %d: found %+v", tick, p)
		}
	}
	if p := s.Ask(t.Context(), question(3)); p.Missing != "it exited: exit status 7" {
		t.Fatalf("expected a program that ended, found %+v", p)
	}
	for tick := uint64(4); ; tick++ {
		p := s.Ask(t.Context(), question(tick))
		if p.Want == core.Long && p.Why == "0, sees None" {
			break
		}
		if p.Missing != "it exited: exit status 7" {
			t.Fatalf("expected a pause and then a new start, found %+v", p)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// TestMistakeIsNamed: whoever writes a program reads in the reason what the program did wrong.
func TestMistakeIsNamed(t *testing.T) {
	for source, want := range map[string]string{
		`input(); print('{"tick": 7}'); input()`:        "it wrote `{\"tick\": 7}` to standard output",
		"import os\ninput()\nos.kill(os.getpid(), 9)":   "it was killed, which usually means that it ran out of memory",
		"input()\nraise ValueError('no \x1b[31mprice')": "it exited: exit status 1: ValueError: no  [31mprice",
		"if True print(1)":                              "SyntaxError: ",
	} {
		if p := program(t, source, long).Ask(t.Context(), question(7)); !strings.Contains(p.Missing, want) {
			t.Errorf("%q: expected %q in the reason, found %+v", source, want, p)
		}
	}
}

// askAgain asks at further ticks until there is a proposal, and returns it with its tick.
func askAgain(t *testing.T, s *strategy.Exec, tick uint64) (core.Proposal, uint64) {
	t.Helper()
	for begun := time.Now(); time.Since(begun) < long/2; tick++ { // before a silent program is restarted
		if p := s.Ask(t.Context(), question(tick)); p.Missing == "" {
			return p, tick
		}
	}
	t.Fatal("the program never responded again")
	return core.Proposal{}, 0
}

// TestLateResponseIsSkippedAndNoBarIsLost: the program reads nothing until the test lets it, as if it
// were loading. The long history does not fit into a pipe.
func TestLateResponseIsSkippedAndNoBarIsLost(t *testing.T) {
	for _, history := range []int{0, 10_000} {
		s := program(t, `
import json, os, sys, time
while not os.path.exists("go"): time.sleep(0.01)
bars = 0
for line in sys.stdin:
    q = json.loads(line)
    bars += len(q.get("history", [])) + 1
    print(json.dumps({"tick": q["tick"], "want": "long", "why": "tick %d, %d bars" % (q["tick"], bars)}))
`, 50*time.Millisecond)
		s.Unconfined = true
		for tick := uint64(1); tick < 4; tick++ {
			q := question(tick)
			if tick == 1 {
				q.History = slices.Repeat([]strategy.Bar{q.Bar}, history)
			}
			if p := s.Ask(t.Context(), q); !strings.HasSuffix(p.Missing, "no response within 50ms") {
				t.Fatalf("expected no response in time, found %+v", p)
			}
		}
		if err := os.WriteFile(filepath.Join(s.Dir, "go"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if p, tick := askAgain(t, s, 4); p.Why != fmt.Sprintf("tick %d, %d bars", tick, int(tick)+history) {
			t.Errorf("expected the response to tick %d, after as many bars and %d of history, found %+v",
				tick, history, p)
		}
	}
}

// A slow price source can use up the tick's time before the strategy is asked.
func TestProgramSurvivesATickWithoutTimeForIt(t *testing.T) {
	s := program(t, `
import json, sys
for n, line in enumerate(sys.stdin, 1):
    print(json.dumps({"tick": json.loads(line)["tick"], "want": "long", "why": "request %d" % n}))
`, long)
	s.Ask(t.Context(), question(1))
	over, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if p := s.Ask(over, question(2)); p.Missing == "" {
		t.Errorf("expected no response in time, found %+v", p)
	}
	if p := s.Ask(t.Context(), question(3)); p.Why != "request 3" {
		t.Errorf("expected the same program's third response, found %+v", p)
	}
}

func TestProgramThatMissesAResponseIsAskedAgain(t *testing.T) {
	s := program(t, `
import json, sys
for line in sys.stdin:
    tick = json.loads(line)["tick"]
    print("debug", tick)
    if tick != 2: print(json.dumps({"tick": tick, "want": "long"}))
`, long)
	for tick, timeout := range []time.Duration{long, long, 50 * time.Millisecond, long} {
		s.Timeout = timeout
		if p := s.Ask(t.Context(), question(uint64(tick))); (p.Want == core.Long) != (tick != 2) {
			t.Errorf("tick %d: expected only tick 2 to be missed, found %+v", tick, p)
		}
	}
}

func TestProgramThatReadsNothingCanBeAbandonedAndStartedOver(t *testing.T) {
	s := program(t, "import time; time.sleep(3600)", time.Hour)
	q := question(1)
	q.History = slices.Repeat([]strategy.Bar{q.Bar}, 10_000) // more than the pipe holds
	abandoned, cancel := context.WithCancel(t.Context())
	cancel()
	if p := s.Ask(abandoned, q); s.LastFailure() != strategy.TimedOut || s.WantsHistory() {
		t.Fatalf("expected a timeout of a program that still runs, found %+v", p)
	}
	if s.StartOver(); !s.WantsHistory() {
		t.Error("expected the next request to go to a new process")
	}
}

func TestProgramThatIsOneResponseBehindHasTimedOut(t *testing.T) {
	s := program(t, `
import json, sys
for line in sys.stdin:
    tick = json.loads(line)["tick"]
    if tick != 2: print(json.dumps({"tick": min(tick, 2), "want": "long"}))
`, long)
	s.Ask(t.Context(), question(1))
	s.Timeout = 100 * time.Millisecond
	s.Ask(t.Context(), question(2))
	if p := s.Ask(t.Context(), question(3)); s.LastFailure() != strategy.TimedOut {
		t.Errorf("expected a timeout, found %+v", p)
	}
}

func TestProgramThatOnlyPrintsIsToldSo(t *testing.T) {
	s := program(t, "import sys\nfor line in sys.stdin: print('debug 12')", 50*time.Millisecond)
	for tick, begun := uint64(1), time.Now(); ; tick++ {
		p := s.Ask(t.Context(), question(tick))
		if strings.Contains(p.Missing, "it wrote `debug 12` to standard output") {
			return
		}
		if time.Since(begun) > long {
			t.Fatalf("expected its output in the reason, found %+v", p)
		}
	}
}
