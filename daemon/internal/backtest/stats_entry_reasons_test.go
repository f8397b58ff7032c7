package backtest_test

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// talkative is long at ticks 3 and 4, and gives another reason at each tick.
type talkative struct{}

func (talkative) WantsHistory() bool { return false }

func (talkative) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	p := core.Proposal{Want: core.Flat, Why: fmt.Sprint("=<b>", q.Tick)}
	if q.Tick == 3 || q.Tick == 4 {
		p.Want = core.Long
	}
	return p
}

func TestCSVAndTheReportHaveTheStrategysReasons(t *testing.T) {
	s, err := backtest.Run(t.Context(), backtest.Options{
		Config:   handConfig(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}"),
		Data:     walk(t, 20),
		Specs:    bundled(t),
		Strategy: talkative{},
	})
	if err != nil {
		t.Fatal(err)
	}
	s.Measure()
	var csv, html strings.Builder
	const want = ",3,'=<b>3,'=<b>5,0,0,0\r\n"
	if err := s.WriteCSV(&csv, io.Discard, "a"); err != nil || !strings.HasSuffix(csv.String(), want) {
		t.Errorf("want a row that ends with %q, got %v and %s", want, err, &csv)
	}
	s.Trades = append(s.Trades, s.Trades[0], s.Trades[0])
	s.Trades[0].EntryWhy = "another"
	if err := backtest.Report(&html, "a", s); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"=&lt;b&gt;3</bdi></q></td><td>2</td>", "=&lt;b&gt;5"} {
		if !strings.Contains(html.String(), want) {
			t.Errorf("the report lacks %s", want)
		}
	}
}
