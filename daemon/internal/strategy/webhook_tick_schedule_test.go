package strategy_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

func TestReplyGivesTheTimeOfATickThatHasToWait(t *testing.T) {
	const (
		regular = `runs by 1 Jan 01:00:00 UTC","at":"2000-01-01T01:00:00Z"`
		early   = "runs by 1 Jan 00:00:40 UTC"
	)
	// In a script, a duration passes, and any other word is pushed. want is a part of the last reply.
	for _, c := range []struct {
		held, busy, timed bool
		script, want      string
	}{
		{script: "long", want: early},
		{script: "38s long", want: `5 minutes"}`},
		{script: "flat", want: regular},
		{script: "flat 1s long", want: "overrides a long. That tick " + early},
		{script: "flat 1001ms long", want: "tick 7 buys, unless"},
		{script: "flat 2s long flat", want: "tick 7 buys nothing"},
		{script: strings.Repeat("keep ", 7), want: regular},
		{script: strings.Repeat("keep ", 8), want: early},
		{held: true, script: "flat", want: `sells the position"}`},
		{held: true, script: "flat 2s long", want: "sells the position"},
		{held: true, script: "keep&stop=90", want: early},
		{held: true, script: "long", want: early},
		{held: true, timed: true, script: "long", want: regular},
		{held: true, busy: true, script: "keep&stop=90", want: regular},
		{busy: true, script: "long", want: "runs by 1 Jan 00:05:00 UTC"},
	} {
		i, _ := inbox(t, strategy.Next{Tick: 7, Held: c.held})
		synctest.Test(t, func(t *testing.T) {
			now := time.Now()
			i.Plan(strategy.Schedule{
				Regular: now.Add(time.Hour), Early: now.Add(40 * time.Second), Exit: now,
				Busy: c.busy, AgesPosition: c.timed,
			})
			var reply *httptest.ResponseRecorder
			for word := range strings.FieldsSeq(c.script) {
				if pause, err := time.ParseDuration(word); err == nil {
					time.Sleep(pause)
					continue
				}
				reply = httptest.NewRecorder()
				i.ServeHTTP(reply, httptest.NewRequest(http.MethodPost, "/"+token, strings.NewReader("want="+word)))
			}
			if got := reply.Body.String(); !strings.Contains(got, c.want) {
				t.Errorf("%+v: got %s", c, got)
			}
		})
	}
}

func TestSavedLongCannotBuyFromAnotherLedger(t *testing.T) {
	i, file := inbox(t, strategy.Next{Tick: 7})
	push(t, i, "POST", "/"+token, "", "want=long")
	next := open(t, file)
	next.Restore(7, nil, true)
	if all := next.Take(); len(all) != 1 || all[0].AgeMS < strategy.MaxValid.Milliseconds() {
		t.Errorf("want an expired long if the ledger may lack records, got %+v", all)
	}
	next.Restore(1, nil, false)
	next.Restore(7, nil, false)
	if all := next.Take(); len(all) != 0 {
		t.Errorf("want no long once a new ledger has reached its tick, got %+v", all)
	}
}
