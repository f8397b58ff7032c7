package simulation

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// maintainedSources are the sources of a holder at Binance. Each has a maintenance and a reconnect every day.
var maintainedSources = []string{"kraken", "coinbase", "bitstamp"}

const sourceMaintenance = 20 * time.Minute

// holdThroughMaintenances runs the file of taud init with three sources and without an exchange stop. oracle has
// more lines for its block oracle. The agent must keep its position, and its owner must hear nothing but the
// daily summaries, while the status names the source.
func holdThroughMaintenances(t *testing.T, oracle string, length time.Duration) {
	d := day{setUp: setUp{venue: "binance", file: "one", twice: true}, streams: true, strategy: answerLong}
	d.driver = func(w *twin) {
		w.text = regexp.MustCompile(`exchanges: \[.*\]`).
			ReplaceAllString(w.text, "exchanges: [Kraken, Coinbase, Bitstamp]\n      "+oracle)
		w.text = regexp.MustCompile(`( +)stopLossBps`).ReplaceAllString(w.text, "${1}exchangeStop: false\n$0")
		w.quote()
		w.start()
		w.pass(midnight + 5*time.Minute - dayTime()) // No maintenance then includes the close of a candle.
		if !w.holds(0) {
			t.Errorf("want a position, got none with the manifest\n%s", w.text)
			return
		}
		w.takeMessages()
		for end, turn := dayTime()+length, 0; dayTime() < end; turn++ {
			source := maintainedSources[turn%len(maintainedSources)]
			w.sources[source][0].Drop()
			w.pass(10 * time.Minute)
			w.maintain(t, source)
			w.pass(min(length/3, 8*time.Hour) - 10*time.Minute - sourceMaintenance)
		}
		for _, m := range w.takeMessages() {
			if m.Event != notify.Summary {
				t.Errorf("want no message, got %q", m.Text)
			}
		}
		if len(w.trades[0]) != 1 {
			t.Errorf("want only the buy, got %v", w.trades[0])
		}
	}
	runTwin(t, d, traceOutput())
}

// pass keeps the markets and their streams going for some time.
func (w *twin) pass(d time.Duration) {
	for end := dayTime() + d; dayTime() < end; time.Sleep(2 * time.Second) {
		w.quote()
	}
	w.book()
}

func (w *twin) takeMessages() (all []notify.Notification) {
	w.mu.Lock()
	defer w.mu.Unlock()
	all, w.messages = w.messages, nil
	return all
}

// setMaintained makes a source respond with 503, and cuts its connections. An empty name ends that.
func (w *twin) setMaintained(source string) {
	w.maintained.Store(&source)
	w.mu.Lock()
	defer w.mu.Unlock()
	for host, route := range w.routes {
		if source != "" && streamtest.Hosts[host] == source {
			route.kill()
		}
	}
}

// maintain takes a source down for sourceMaintenance, and looks at the status before the end.
func (w *twin) maintain(t *testing.T, source string) {
	w.setMaintained(source)
	defer w.setMaintained("")
	w.pass(sourceMaintenance)
	var s report.Status
	check(json.Unmarshal(must(w.call(http.MethodGet, statusAddress+"/eth/statusz", "")), &s))
	r := s.Report
	if !strings.HasPrefix(r.Sources.Faults, "source "+source+" has failed since") {
		t.Errorf("want a status that names %s, got %+v", source, r.Sources)
	}
	if verdict := s.Verdict(time.Now()); verdict.MustAct() || len(r.Problems) > 0 || r.OutagePlan != "" {
		t.Errorf("want a calm status, got %+v with the problems %v and the plan %q", verdict, r.Problems, r.OutagePlan)
	}
	if silence := time.Since(time.Unix(0, w.beat.Load())); silence > recoveryTime {
		t.Errorf("want heartbeats during the maintenance of %s, got none for %v", source, silence)
	}
}

func TestHolderIsCalmWhileOneSourceIsMaintained(t *testing.T) {
	holdThroughMaintenances(t, "minQuorum: 3", 3*time.Hour)
}

// A day takes this test a minute of CPU, so only make test-full runs the whole week.
func TestHolderIsCalmThroughDaysOfMaintenancesLong(t *testing.T) {
	tier.Long(t)
	length := tier.Extent(4*time.Hour, 7*24*time.Hour)
	holdThroughMaintenances(t, "minQuorum: 2", length)
	holdThroughMaintenances(t, "minQuorum: 3", length)
}
