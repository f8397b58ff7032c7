package simulation

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// refusal is an exchange's response to a request that it has not executed.
type refusal struct {
	status int
	body   string
}

// inErrorTables returns what the group of pattern matches in the files that classify the errors of
// a venue. An error that is added there is thus tested without an edit here.
func inErrorTables(t *testing.T, venue, pattern string) (found []string) {
	for _, file := range []string{"venue/" + venue + "/errors.go", "sys/ratelimit/recognize_rate_limits.go"} {
		source := string(must(os.ReadFile("../../internal/" + file)))
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(source, -1) {
			found = append(found, match[1])
		}
	}
	if len(found) < 5 {
		t.Fatalf("expected at least five errors of %s to match %s, found %q", venue, pattern, found)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// refusalsOf returns the errors that a venue's driver knows, an unknown one, and a gateway's.
func refusalsOf(t *testing.T, venue string) []refusal {
	all := []refusal{{403, ""}, {418, ""}, {429, ""}, {451, ""}, {502, ""}}
	if venue == "kraken" {
		for _, text := range append(inErrorTables(t, venue, `"(E[A-Z]\w+:[^"]*)"`), "EOrder:Something new") {
			all = append(all, refusal{200, fmt.Sprintf(`{"error": [%q]}`, text)})
		}
		return all
	}
	for _, code := range append(inErrorTables(t, venue, `(-\d{4,5})\b`), "-9876") {
		all = append(all, refusal{400, fmt.Sprintf(`{"code": %s, "msg": "No."}`, code)})
	}
	for _, words := range append(inErrorTables(t, venue, `has\("([^"]+)"\)`), "Filter failure: PERCENT_PRICE") {
		all = append(all, refusal{400, fmt.Sprintf(`{"code": -2010, "msg": %q}`, words)})
	}
	return all
}

// refusingExchange refuses one request of a class, after it has served skip of them.
type refusingExchange struct {
	exchange
	refusal
	class string
	skip  int
	// refused is called at that request.
	refused func()
}

func (x *refusingExchange) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	body := must(io.ReadAll(r.Body))
	r.Body = io.NopCloser(bytes.NewReader(body))
	if class, _ := classify(r, body); class == x.class {
		x.skip--
		if x.skip == -1 {
			x.refused()
			rw.WriteHeader(x.status)
			must(io.WriteString(rw, x.body))
			return
		}
	}
	x.exchange.ServeHTTP(rw, r)
}

// tradeStep is an order of a trade.
type tradeStep struct {
	name string
	// event causes the order once a position is held. skip counts the orders that come first.
	event event
	skip  int
}

var tradeSteps = []tradeStep{
	{name: "buy"},
	{name: "first stop", skip: 1},
	{name: "moved stop", event: event{"level", "stop/-100"}},
	{name: "part", event: event{"part", "0.5"}},
	{name: "stop after a part", event: event{"part", "0.5"}, skip: 1},
	{name: "exit", event: event{"want", "flat"}},
}

// tradeEnd is what the exchange's books show after a step.
type tradeEnd struct {
	Coins, Cash fixed.Value
	Stops       []string
}

// play runs a step with a strategy that signals its buy only once. It calls disturb just before the
// step. It returns the books some time later, and the reasons of all quarantines until then.
func (s tradeStep) play(
	t *testing.T, setUp string, disturb func(*world),
) (end tradeEnd, quarantines []core.AnomalyCode) {
	r := runWith(t, must(parse(setUp+" stop parts onelong:")), traceOutput(), func(w *world) {
		if s.event.name != "" {
			w.await(3*w.interval, w.holding)
			w.pass(max(w.interval-2*time.Second, 30*time.Second))
		}
		disturb(w)
		if s.event.name != "" {
			w.apply(s.event)
			w.pass(w.interval - time.Minute) // a slow agent may not tick sooner
		}
		w.await(200*time.Second, func() bool {
			if w.quarantine.Active {
				quarantines = append(quarantines, w.quarantine.Reason)
			}
			return false
		})
		b := w.exchange.books()
		end = tradeEnd{Coins: b.coins, Cash: b.cash}
		for _, o := range b.open() {
			end.Stops = append(end.Stops, fmt.Sprintf("%s from %s to %s", o.qty, o.trigger, o.limit))
		}
		w.finished = true
		w.stop()
		w.await(time.Hour, func() bool { return w.process == nil })
		w.judgeEnd()
	})
	if r.failure != nil {
		t.Error(r.failure)
	}
	return end, slices.Compact(quarantines)
}

// expectHarmless gives one request of a class the refusal, and compares the books with want.
func (s tradeStep) expectHarmless(t *testing.T, setUp, class string, r refusal, want tradeEnd) {
	// A change adds no order, so no ID can be a duplicate.
	addsOrder := class == "order" && !strings.HasPrefix(s.name, "moved") && s.name != "exit"
	duplicate := addsOrder && (strings.Contains(r.body, "not unique") || strings.Contains(r.body, "Duplicate"))
	triggers := class == "order" && strings.Contains(s.name, "stop") && strings.Contains(r.body, "trigger immediately")
	x := &refusingExchange{refusal: r, class: class, skip: s.skip}
	got, quarantines := s.play(t, setUp, func(w *world) {
		x.exchange = w.exchange
		w.exchange = x
		x.refused = func() {
			if slices.Contains([]int{403, 418, 429}, r.status) { // The client must pause.
				w.guard.refusedAt = time.Now()
			}
			if duplicate || triggers {
				w.allowSale("the exchange's response", time.Hour)
			}
		}
	})
	if alerted := slices.Contains(quarantines, core.ReplayAlert); alerted != duplicate {
		t.Errorf("expected ReplayAlert for a duplicate ID and for nothing else, found %v", quarantines)
	}
	switch diff := cmp.Diff(want, got); {
	case x.skip >= 0:
		t.Error("expected a request to get the error, found none")
	case triggers && got.Coins > 0:
		t.Errorf("expected a sale, found %+v", got)
	case diff != "" && !duplicate && !triggers:
		t.Errorf("the books differ (-without the error +with it):\n%s", diff)
	}
}

// refuseEach runs each step with each error for which chosen returns true, given a running number.
func refuseEach(t *testing.T, interval, class string, steps []tradeStep, chosen func(int, refusal) bool) {
	n := 0
	for _, venue := range []string{"kraken", "binance"} {
		setUp := venue + " " + interval
		for _, s := range steps {
			want, _ := s.play(t, setUp, func(*world) {})
			for _, r := range refusalsOf(t, venue) {
				n++
				if chosen(n, r) {
					t.Run(fmt.Sprint(setUp, " ", s.name, " ", class, " ", r), func(t *testing.T) {
						s.expectHarmless(t, setUp, class, r, want)
					})
				}
			}
		}
	}
}

// TestOneRefusedOrderChangesNothing checks that one refused order leaves the position as it would
// have been.
func TestOneRefusedOrderChangesNothing(t *testing.T) {
	refuseEach(t, "1m", "order", tradeSteps, func(n int, r refusal) bool {
		inSample := n%70 == 0 || strings.Contains(r.body, "nonce")
		return tier.Runs(t, inSample) && (inSample || n%7 == 0) && tier.InQuarter(t, fmt.Sprint(n))
	})
}

func TestOneRefusedOrderChangesNothingLong(t *testing.T) {
	tier.Long(t)
	TestOneRefusedOrderChangesNothing(t)
}

func TestOneRefusedRequestOfAnyClassChangesNothing(t *testing.T) {
	tier.Full(t)
	all := func(int, refusal) bool { return true }
	refuseEach(t, "1m", "order", tradeSteps, all)
	refuseEach(t, "5s", "order", tradeSteps, all)
	for _, class := range []string{"validation", "cancel", "query"} {
		refuseEach(t, "1m", class, swapSteps(), all)
	}
}

// swapSteps returns the steps that begin with the cancel of the exchange stop.
func swapSteps() []tradeStep {
	return slices.DeleteFunc(slices.Clone(tradeSteps), func(s tradeStep) bool {
		return s.event.name == "" || s.skip > 0
	})
}

func TestCoinsThatAreFreedLateChangeNothing(t *testing.T) {
	setUps := []string{"kraken 5s lowtier", "kraken 1m", "kraken 10s foreign", "binance 5s", "binance 5m"}
	for _, setUp := range tier.Share(t, 4, setUps) {
		for _, s := range swapSteps() {
			want, _ := s.play(t, setUp, func(*world) {})
			for _, lag := range []string{"20s", "12s", "600ms"}[:tier.Size(t, 1, 3)] {
				t.Run(setUp+" "+s.name+" "+lag, func(t *testing.T) {
					got, quarantines := s.play(t, setUp, func(w *world) { w.apply(event{"freelag", lag}) })
					if diff := cmp.Diff(want, got); diff != "" || quarantines != nil {
						t.Errorf("expected no quarantine and the same books, found %v and (-want +got):\n%s",
							quarantines, diff)
					}
				})
			}
		}
	}
}

func TestCoinsThatAreFreedLateChangeNothingLong(t *testing.T) {
	tier.Long(t)
	TestCoinsThatAreFreedLateChangeNothing(t)
}

func TestRestartWhileCoinsAreBeingFreedChangesNothing(t *testing.T) {
	const setUp = "binance 5s"
	for _, s := range swapSteps() {
		want, _ := s.play(t, setUp, func(*world) {})
		swap := s.event
		s.event = event{name: "restart"}
		got, quarantines := s.play(t, setUp, func(w *world) {
			w.apply(event{"freelag", "20s"})
			w.apply(swap)
			w.await(time.Minute, func() bool {
				books := w.exchange.books()
				return len(books.open()) == 0
			})
		})
		if diff := cmp.Diff(want, got); diff != "" || quarantines != nil {
			t.Errorf("%s: expected no quarantine and the same books, found %v and (-want +got):\n%s",
				s.name, quarantines, diff)
		}
	}
}
