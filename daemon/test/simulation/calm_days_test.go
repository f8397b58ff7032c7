package simulation

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// A calm day has what every day has: slow responses, a reconnect of each stream, and the maintenance of a
// source that is not the venue. The agent is that of taud init, and holds for most of the day.

// spikes delays one response in fifty by 2 to 5 s, and the others by 50 to 800 ms.
func spikes(seed uint64, next http.Handler) http.Handler {
	var mu sync.Mutex
	d := delays{random: rand.New(rand.NewPCG(seed, 17))}
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		mu.Lock()
		before, after := d.draw(50*time.Millisecond, 800*time.Millisecond)
		if chance(d.random, 2) {
			before, after = d.draw(2*time.Second, 5*time.Second)
		}
		mu.Unlock()
		time.Sleep(before)
		defer time.Sleep(after)
		next.ServeHTTP(rw, r)
	})
}

// calmDay is a run that buys at midnight, and sells when its length has passed.
type calmDay struct {
	*twin
	length time.Duration
	// alarms has what a Warning or an alert would be made of: a problem, or a minute without health.
	alarms  []string
	healthy time.Duration
}

func (c *calmDay) answer(rw http.ResponseWriter, r *http.Request, body []byte) {
	var request struct{ Tick uint64 }
	check(json.Unmarshal(body, &request))
	if dayTime() < midnight+c.length {
		answerLong(rw, r, body)
		return
	}
	fmt.Fprintf(rw, `{"tick": %d, "want": "flat"}`, request.Tick)
}

// watchUntil looks at the status twice a minute, as Prometheus would.
func (c *calmDay) watchUntil(end time.Duration) {
	for dayTime() < end {
		c.pass(30 * time.Second)
		var s report.Status
		check(json.Unmarshal(must(c.call(http.MethodGet, statusAddress+"/eth/statusz", "")), &s))
		for _, p := range s.Report.Problems {
			c.alarms = append(c.alarms, fmt.Sprintf("%v: %s (%s)", dayTime(), p.Code, p.Detail))
		}
		if s.Report.Healthy {
			c.healthy = dayTime()
		} else if dayTime()-c.healthy > 90*time.Second {
			c.alarms = append(c.alarms, fmt.Sprintf("%v: unhealthy, %+v", dayTime(), s.Report.Anomaly))
		}
	}
}

// runCalmDay returns the events of the owner's messages without the summaries, and the alarms. The source
// maintained is down for sourceMaintenance.
func runCalmDay(t *testing.T, seed uint64, length time.Duration, maintained string) (events, alarms []string) {
	c := &calmDay{length: length}
	d := day{streams: seed%8 == 1, strategy: c.answer}
	d.setUp = setUp{venue: []string{"kraken", "binance"}[seed%2], file: "one", twice: true}
	d.driver = func(w *twin) {
		c.twin = w
		w.exchange = spikes(seed, w.exchange)
		w.quote()
		w.start()
		w.pass(time.Minute)
		start := time.Duration(seed) * time.Hour % length
		c.watchUntil(midnight + start + 10*time.Minute)
		w.setMaintained(maintained)
		c.watchUntil(dayTime() + sourceMaintenance)
		w.setMaintained("")
		c.watchUntil(dayTime() + 10*time.Minute)
		for _, source := range w.sources {
			source[0].Drop()
		}
		c.watchUntil(midnight + length + 5*time.Minute)
		for _, m := range w.takeMessages() {
			if m.Event != notify.Summary {
				events = append(events, string(m.Event))
			}
			if m.Event == notify.Problem {
				t.Logf("seed %d: %s", seed, m.Text)
			}
		}
	}
	runTwin(t, d, traceOutput())
	return events, c.alarms
}

func expectCalmDays(t *testing.T, from, to uint64, length time.Duration) {
	for seed := from; seed < to; seed++ {
		events, alarms := runCalmDay(t, seed, length, "coinbase")
		if diff := cmp.Diff([]string{"started", "bought", "sold"}, events); diff != "" || alarms != nil {
			t.Errorf("seed %d: want only the messages of the trade, and no alarm, got %v and %d alarms: %q",
				seed, events, len(alarms), alarms[:min(len(alarms), 3)])
		}
	}
}

func TestCalmHoursAreSilent(t *testing.T) { expectCalmDays(t, 2, 3, 2*time.Hour) }

// In these seeds, a flat agent meets a few spikes among its rare requests. It must not take them
// for a slow exchange.
func TestSpikesOfAnIdleAgentAreSilentLong(t *testing.T) {
	tier.Long(t)
	for _, seed := range []uint64{42, 62} {
		expectCalmDays(t, seed, seed+1, time.Hour)
	}
}

func TestCalmDaysAreSilentLong(t *testing.T) {
	tier.Long(t)
	from, to := lastingSeeds(t, 0, tier.Extent[uint64](4, 8))
	expectCalmDays(t, from, to, tier.Extent(8*time.Hour, 24*time.Hour))
}

func TestMaintenanceOfTheVenueGetsOneMessageAndOneAllClearLong(t *testing.T) {
	tier.Long(t)
	for seed, venue := range []string{"kraken", "binance"} {
		events, _ := runCalmDay(t, uint64(seed), time.Hour, venue)
		if diff := cmp.Diff([]string{"started", "bought", "problem", "resolved", "sold"}, events); diff != "" {
			t.Errorf("%s: the messages differ (-want +got):\n%s", venue, diff)
		}
	}
}
