package simulation

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	// deadKeyEvery is how many seeds share one in which the owner deletes the key, if the venue is Kraken.
	deadKeyEvery = 9
	// deadKey is in force until the owner has put a new key into the Secret.
	deadKey condition = "deadkey"
	// mostDeadKeyRequests is how often a dead key may be sent in ten minutes.
	mostDeadKeyRequests = 10
)

var deadKeyFlag = flag.Bool("deadkey", false, "run every seed at Kraken, and delete its key for a while")

// addDeadKey deletes the key at some point of the script. The later events may meet the dead key too.
func (s *script) addDeadKey(r *rand.Rand) {
	lasts := pick(r, "20s", "2m", "6m", "12m")
	at := 1 + r.IntN(len(s.events))
	s.events = slices.Insert(s.events, at, event{string(deadKey), lasts})
	s.events = append(s.events, event{"wait", pick(r, "20s", lasts)})
}

// deleteKey replaces the key at Kraken. The Secret gets the new one after d.
func (w *world) deleteKey(d string) {
	if k, ok := w.exchange.(kraken); ok && w.newKey == "" {
		w.newKey = fmt.Sprint(apiKey, time.Now().UnixMilli())
		w.until[deadKey] = time.Now().Add(duration(d))
		k.Change(func(r *krakentest.Rules) { r.NewKey = w.newKey })
	}
}

// replaceDeadKey puts the new key into the Secret, once that is due.
func (w *world) replaceDeadKey() {
	if w.newKey != "" && !w.during(deadKey) {
		file := credential.Dir(w.dir + "/secrets/exchange").File(credential.APIKey)
		check(os.WriteFile(string(file), []byte(w.newKey), 0o600))
		w.newKey = ""
	}
}

// rejectKey makes Kraken call the good key invalid in its next few responses.
func (w *world) rejectKey(times string) {
	for range number(times) {
		w.requestFaults = append(w.requestFaults, requestFault{name: "invalidkey", class: signed})
	}
}

func sendsNoDeadKey(w *world, _ books) error {
	k, ok := w.exchange.(kraken)
	if !ok {
		return nil
	}
	// The daemon can't count a rejection that a fault has hidden.
	return checkDeadKeyRequests(k.Address().InvalidKeys(), mostDeadKeyRequests+w.hitsWithDeadKey)
}

func checkDeadKeyRequests(sent []time.Time, most int) error {
	for i := most; i < len(sent); i++ {
		if took := sent[i].Sub(sent[i-most]); took <= 10*time.Minute {
			return fmt.Errorf("expected at most %d requests with a dead key in ten minutes, found one more within %v",
				most, took.Round(time.Second))
		}
	}
	return nil
}

func TestDeadKeyLocksNoOtherAgentOut(t *testing.T) {
	type trial struct {
		exchangeStop, exitDue bool
		restartEvery          time.Duration
	}
	for _, c := range tier.Share(t, 4, []trial{
		{exitDue: true, restartEvery: 50 * time.Second},
		{},
		{exchangeStop: true, exitDue: true},
		{exchangeStop: true, restartEvery: 20 * time.Second},
	}) {
		runPortfolio(t, keying{venue: "kraken", subaccounts: true}, func(a *portfolioWorld) {
			a.spec = fmt.Sprintf("risk: {exchangeStop: %t, stopCheckInterval: 5s}", c.exchangeStop)
			a.start("BTC", "ETH")
			a.awaitHeld(2, time.Minute)
			a.buying.Store(false)
			time.Sleep(20 * time.Second)
			a.keyIsDead.Store(true)
			btc := a.markets["BTC"].(kraken)
			btc.Change(func(r *krakentest.Rules) { r.NewKey = otherAPIKey })
			for passed := 10 * time.Second; passed <= 10*time.Minute; passed += 10 * time.Second {
				time.Sleep(10 * time.Second)
				if c.exitDue && passed == time.Minute {
					a.setPrice(1800, "BTC")
				}
				// No crash meets the fall, because the search for a lost sell would then hold up the exit.
				if c.restartEvery > 0 && passed%c.restartEvery == 0 && passed < 10*time.Minute {
					a.kill()
					a.start("BTC", "ETH")
				}
			}
			sent := btc.Address().InvalidKeys()
			if err := checkDeadKeyRequests(sent, mostDeadKeyRequests); err != nil {
				t.Errorf("%+v: %v", c, err)
			}
			a.setPrice(1800, "BTC", "ETH") // A gap passes the limit of an exchange stop.
			other := a.awaitHeld(1, 15*time.Second)
			a.write("secrets/btc/api-key", otherAPIKey)
			t.Logf("%+v: %d requests with the dead key; the other agent sold after %v, and a new key after %v",
				c, len(sent), other, a.awaitHeld(0, 45*time.Second))
		})
	}
}

func TestDeadKeyLocksNoOtherAgentOutLong(t *testing.T) {
	tier.Long(t)
	TestDeadKeyLocksNoOtherAgentOut(t)
}

func TestGoodKeyThatIsRejectedTwiceStillSells(t *testing.T) {
	const holds = ": hold want=keep wait=40s invalidkey=2 "
	scripts := []string{"kraken 1h stop lowtier" + holds + "crash=clean gap=700"}
	for _, setup := range []string{"5s stop", "1m", "1h stop foreign lowtier", "1h lowtier"} {
		for _, events := range []string{"gap=700", "flatten", "wait=9s gap=700"} {
			scripts = append(scripts, "kraken "+setup+holds+events)
		}
	}
	for _, text := range tier.Share(t, 5, scripts) {
		playScript(t, text, func(w *world) {
			begun := time.Now()
			w.await(15*time.Second, func() bool { return !w.holding() })
			t.Logf("%s: sold after %v", text, time.Since(begun))
			if w.holding() || len(w.requestFaults) > 0 {
				t.Errorf("%s: expected a sale within 15 s and no fault left, found %s coins and %v",
					text, w.position(), w.requestFaults)
			}
			w.pass(30 * time.Second)
		})
	}
}

func TestGoodKeyThatIsRejectedTwiceStillSellsLong(t *testing.T) {
	tier.Long(t)
	TestGoodKeyThatIsRejectedTwiceStillSells(t)
}
