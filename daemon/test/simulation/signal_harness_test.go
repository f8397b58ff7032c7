package simulation

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// statusPause is the time between two looks at the status.
const statusPause = 10 * time.Second

// signalRun plays a plot in the twins' world, and collects what can be seen from outside the
// daemon. Each list is in the order of time. The twin's lock guards asks and orders.
type signalRun struct {
	*twin
	plot *signalPlot

	uptimes  []period
	asks     []*ask
	accepted []plannedPush // the index of a push is its ID
	orders   []timedOrder  // without the exchange stops
	statuses []timedStatus
	ticks    []timedTick
	// seen counts the cases that were judged.
	seen map[signalCase]int
}

type period struct{ from, to time.Duration }

func (p period) has(at time.Duration) bool { return p.from <= at && at < p.to }

// ask is a request as the strategy saw it.
type ask struct {
	period
	closed  time.Duration // the close of its candle
	history int
	// abandoned is set if the daemon has ended the request.
	answered, abandoned bool
}

type timedOrder struct {
	order
	at time.Duration
}

type timedStatus struct {
	*v1alpha1.Report
	at time.Duration
}

type timedTick struct {
	core.Tick
	at time.Duration
}

func runSignalPlot(t *testing.T, p *signalPlot) *signalRun {
	s := &signalRun{plot: p, seen: map[signalCase]int{}}
	d := day{setUp: p.setUp, incidents: []incident{p.incident}, driver: s.drive, strategy: s.answer}
	d.afterwards = func(*twin) { s.readLedger() }
	runTwin(t, d, traceOutput())
	return s
}

// drive plays the plot second by second.
func (s *signalRun) drive(w *twin) {
	s.twin = w
	s.editManifest()
	s.watchOrders()
	running := false
	for at := s.plot.from; at < s.plot.to; at += max(time.Second, s.left(downtimes...)) {
		time.Sleep(at - dayTime())
		s.setPrices()
		for _, each := range s.plot.spells {
			if each.from == at {
				s.begin(each)
			}
		}
		switch down := s.during(downtimes...); {
		case down && running:
			s.uptimes[len(s.uptimes)-1].to = at
			running = false
			s.editCapital()
		case !down && !running:
			s.start()
			s.uptimes = append(s.uptimes, period{dayTime(), s.plot.to})
			running = true
		case running:
			s.readStatus(at)
			s.sendPushes(at)
		}
	}
	time.Sleep(s.plot.to - dayTime())
}

// editManifest also lifts the limits that the fees of a few trades would reach, so that those
// limits excuse no long.
func (s *signalRun) editManifest() {
	for field, value := range map[string]string{
		"interval": s.interval.String(), "cooldownTicks": strconv.Itoa(s.plot.cooldownTicks),
		"maxTradesPerDay": "50", "tradeShareBps": "500",
	} {
		s.text = regexp.MustCompile(field+`: \w+`).ReplaceAllString(s.text, field+": "+value)
	}
}

func (s *signalRun) editCapital() {
	if s.plot.capital != "" {
		s.text = regexp.MustCompile(`capital: \S+`).ReplaceAllString(s.text, "capital: "+s.plot.capital)
	}
}

func (s *signalRun) setPrices() {
	s.premiumBps = s.plot.premiumBps
	if s.during(venueDearer) {
		s.premiumBps = 60 // The file of taud init allows 50.
	}
	s.shift.Store(0)
	if s.during(aboveTarget) {
		s.shift.Store(200)
	}
	s.quote()
}

// watchOrders notes when each order enters the exchange's books.
func (s *signalRun) watchOrders() {
	exchange := s.exchange
	s.exchange = http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		exchange.ServeHTTP(rw, r)
		s.mu.Lock()
		defer s.mu.Unlock()
		all := slices.DeleteFunc(s.markets[0].books().orders, func(o order) bool { return o.stop })
		for _, o := range all[len(s.orders):] {
			s.network.logf("ORDER to %s fills %s", o.side, o.total.Qty)
			s.orders = append(s.orders, timedOrder{o, dayTime()})
		}
	})
}

func (s *signalRun) readStatus(at time.Duration) {
	if at%statusPause != 0 {
		return
	}
	var status report.Status
	body, err := s.call(http.MethodGet, statusAddress+"/eth/statusz", "")
	if err == nil && json.Unmarshal(body, &status) == nil && status.Report != nil {
		s.statuses = append(s.statuses, timedStatus{status.Report, at})
	} else if at > s.uptimeAt(at).from+actionTime {
		s.find(falseStatuses, at, "expected a status, found %q and %v", body, err)
	}
}

func (s *signalRun) sendPushes(at time.Duration) {
	for _, p := range s.plot.pushes {
		if p.at != at {
			continue
		}
		form := fmt.Sprintf("id=%d&want=%s", len(s.accepted), p.want)
		if p.stop > 0 {
			form += "&stop=" + p.stop.String()
		}
		body, err := s.call(http.MethodPost, inboxAddress+"/"+inboxToken, form)
		s.network.logf("PUSH %s: %s", form, body)
		var reply struct{ Message string }
		if err != nil || json.Unmarshal(body, &reply) != nil || reply.Message == "" {
			s.find(lostSignals, at, "expected %s to be accepted, found %q and %v", form, body, err)
			continue
		}
		s.accepted = append(s.accepted, p)
	}
}

// answer is the strategy. Only the disruption aboveTarget reaches the target of its long.
func (s *signalRun) answer(rw http.ResponseWriter, r *http.Request, body []byte) {
	var request struct {
		Tick    uint64
		Bar     struct{ Time int64 }
		History []struct{}
	}
	check(json.Unmarshal(body, &request))
	a := &ask{period: period{from: dayTime()}, closed: s.closeOf(request.Bar.Time), history: len(request.History)}
	s.mu.Lock()
	s.asks = append(s.asks, a)
	s.mu.Unlock()
	want := s.plot.wants[a.closed]
	defer func() {
		a.to = dayTime()
		s.network.logf("STRATEGY asked at %.0f about %.0f, wants %s, answers: %t",
			a.from.Seconds(), a.closed.Seconds(), want, a.answered)
	}()
	select {
	case <-time.After(s.thinkingTime()):
	case <-r.Context().Done():
		a.abandoned = true
		return
	}
	switch {
	case s.during(strategyCrashes):
		panic(http.ErrAbortHandler)
	case s.during(strategyRaises):
		rw.WriteHeader(http.StatusInternalServerError)
		return
	case want == core.Long:
		fmt.Fprintf(rw, `{"tick": %d, "want": "long", "target": 2025}`, request.Tick)
	default:
		fmt.Fprintf(rw, `{"tick": %d, "want": %q}`, request.Tick, want)
	}
	a.answered = true
}

func (s *signalRun) thinkingTime() time.Duration {
	switch {
	case s.during(strategyHangs):
		return 48 * time.Hour
	case s.during(strategySlow):
		return s.plot.slowness
	}
	return s.left(strategyStarts)
}

func (s *signalRun) readLedger() {
	for record, err := range ledger.Scan(filepath.Join(s.stateDir(s.markets[0]), "ledger"), 0) {
		check(err)
		if record.Kind == ledger.KindTick {
			t := timedTick{at: time.UnixMilli(record.UnixMilli).Sub(firstClose)}
			check(json.Unmarshal(record.Body(), &t.Tick))
			s.ticks = append(s.ticks, t)
			if *traceFlag {
				fmt.Printf("%8.3f record %s\n", t.at.Seconds(), summary(record.Kind, record.Body()))
			}
		}
	}
}

// uptimeAt returns the life of the last process that has started by a time.
func (s *signalRun) uptimeAt(at time.Duration) (last period) {
	for _, up := range s.uptimes {
		if up.from <= at {
			last = up
		}
	}
	return last
}

func (s *signalRun) ordersIn(p period, side core.Side) []timedOrder {
	return only(s.orders, func(o timedOrder) bool { return p.has(o.at) && o.side == side })
}

// heldAt reports whether the last fill before a time was a buy.
func (s *signalRun) heldAt(at time.Duration) bool {
	fills := only(s.orders, func(o timedOrder) bool { return o.at < at && o.filled() })
	return len(fills) > 0 && fills[len(fills)-1].side == core.Buy
}

func (o timedOrder) filled() bool { return o.total.Qty > 0 }

// only returns the elements that match.
func only[T any](all []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !matches(each) })
}
