package loop_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// The agent starts too long after a close to buy.
func TestFirstTickShowsTheSignalTheNextChanceAndTheHistory(t *testing.T) {
	a := newCandleAgent(t, core.Long)
	var screen strings.Builder
	narrator := notify.NewNarrating(t.Context(), configtest.New(t, config.Machine{}, a.Spec), &notify.Shared{},
		logging.NewText(&screen, nil))
	defer narrator.Close()
	dashboard := dashboard.New(dashboard.Options{Candle: time.Minute,
		Status: func() report.Status { return a.Server.Status() }})
	a.Observers = []loop.Observer{narrator.Observer()}
	a.Restart()
	a.feed.OnWarmUp = dashboard.ShowHistory
	a.tickNow()
	a.tickNow()

	const next = "The next candle closes on 14 Nov at 22:14 UTC"
	const want = "3 of 3 sources agree on 100 USD. The strategy wanted to buy. " + next +
		", and the agent buys nothing until it has seen that candle.\n"
	if got := screen.String(); !strings.HasSuffix(got, want) || strings.Count(got, "\n") != 1 {
		t.Errorf("want one line that ends with %q, got %q", want, got)
	}
	if got := a.Server.Status().Why; !strings.HasSuffix(got, next+".") {
		t.Errorf("want the status to end with %q, got %q", next, got)
	}
	server := httptest.NewServer(dashboard.Events())
	defer server.Close()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	a.Must(err)
	response, err := http.DefaultClient.Do(request)
	a.Must(err)
	defer response.Body.Close()
	event, err := bufio.NewReader(response.Body).ReadString('\n')
	a.Must(err)
	var shown struct{ Chart struct{ Close []float64 } }
	a.Must(json.Unmarshal([]byte(strings.TrimPrefix(event, "data: ")), &shown))
	if got := len(shown.Chart.Close); got != 6 {
		t.Errorf("want the newest candle and 5 of history in the chart, got %d", got)
	}
}
