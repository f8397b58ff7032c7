package simulation

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const hourlyTicks = "tick: {interval: 1h, deadline: null}"

// checkVenue runs the preflight of taud check --venue for a lone agent.
func (a *portfolioWorld) checkVenue() preflight.Result {
	a.prepare("BTC")
	defer a.process.kill()
	s := must(agent.NewSetup(must(manifest.Load(filepath.Join(a.dir, "agent.yaml"), config.Machine{}))))
	siblings := agent.NewSiblings([]*config.Config{s.Config})
	siblings.Clock = *a.process.options().Host.Clock
	return must(s.Preflight(a.t.Context(), siblings))
}

func TestPreflightPassesFarAwayAndPredictsTheExit(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		for _, spec := range []string{"", "\nrisk: {exchangeStop: false}"} {
			runPortfolio(t, keying{venue: venue}, func(a *portfolioWorld) {
				a.spec = hourlyTicks + spec
				a.detour = time.Second - portfolioRoundTrip
				r := a.checkVenue()
				_, text, _ := strings.Cut(r.Summary(), "answers in 1000 ms, so a sale takes about ")
				var predicted float64
				if _, err := fmt.Sscan(text, &predicted); err != nil || !r.Passed() {
					a.t.Fatalf("%s: expected a pass with the round trip, found %+v", venue, r)
				}
				a.start("BTC")
				a.awaitHeld(1, 2*time.Minute)
				time.Sleep(time.Minute)
				a.setPrice(1800, "BTC")
				took := a.awaitHeld(0, time.Minute).Seconds()
				a.t.Log(venue, "predicted", predicted, "took", took)
				if took < predicted*0.6 || took > predicted*1.4 {
					a.t.Errorf("%s%s: expected an exit in about %v s, found %v", venue, spec, predicted, took)
				}
			})
		}
	}
}

func TestPreflightThatTimedOutBlamesNoKeyAndIsRepeatedBetweenTicks(t *testing.T) {
	runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
		a.spec = hourlyTicks
		var healed atomic.Bool
		exchange := a.exchange
		a.exchange = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			exchange.ServeHTTP(w, r)
			if r.URL.Path == "/api/v3/myTrades" && !healed.Load() {
				time.Sleep(6 * time.Second)
			}
		})
		if text := a.checkVenue().Summary(); !strings.Contains(text, "timed out; check the network") {
			a.t.Errorf("expected a timeout that points to the network, found %s", text)
		}
		a.start("BTC")
		time.Sleep(time.Minute)
		a.expectLog("the check of the exchange account failed")
		healed.Store(true)
		time.Sleep(70 * time.Second)
		a.expectLog("the check of the exchange account passed")
	})
}

// The exchange rejects every immediate sell, as it would those of a faulty release. In one case it
// rejects the buys too.
func TestAgentThatCouldNotSellBuysNothing(t *testing.T) {
	for venue, rejection := range map[string]string{
		"kraken":  `{"error": ["EGeneral:Invalid arguments:timeinforce"]}`,
		"binance": `{"code": -1115, "msg": "Invalid timeInForce."}`,
	} {
		for interval, side := range map[string]string{"15s": "=sell", "1h": "=sell", "1m": ""} {
			broken := true
			prepare := func(w *world) {
				w.intercept = func(rw http.ResponseWriter, r *http.Request, body []byte) bool {
					form := strings.ToLower(r.URL.RawQuery + string(body))
					if !broken || !strings.Contains(form, side) || !strings.Contains(form, "=ioc") {
						return false
					}
					if venue == "binance" {
						rw.WriteHeader(http.StatusBadRequest)
					}
					fmt.Fprint(rw, rejection)
					return true
				}
			}
			s := must(parse(venue + " " + interval + " stop onelong: wait=2m"))
			r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
				if fills := w.fills(); fills != "" {
					t.Errorf("%s: expected no buy, found %q", s, fills)
				}
				blocked := false
				for record := range ledger.Scan(w.ledgerDir(), 0) {
					blocked = blocked || record != nil && strings.Contains(string(record.Body()), "SellNotPermitted")
				}
				if !blocked {
					t.Errorf("%s: expected a tick with the block that stops a rollout, found none", s)
				}
				broken = false
				w.await(time.Hour, w.holding)
				if !w.holding() {
					t.Errorf("%s: expected a buy after the repair, found none", s)
				}
			})
			if r.failure != nil {
				t.Errorf("%s: %s", s, r.failure)
			}
		}
	}
}

func TestRepeatedPreflightGivesWayToACommand(t *testing.T) {
	runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
		a.spec = hourlyTicks
		var slow, repeating atomic.Bool
		exchange := a.exchange
		a.exchange = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			exchange.ServeHTTP(w, r)
			if r.URL.Path == "/api/v3/myTrades" {
				time.Sleep(6 * time.Second)
			} else if slow.Load() {
				repeating.Store(true)
				time.Sleep(3 * time.Second)
			}
		})
		a.start("BTC")
		time.Sleep(15 * time.Second)
		a.expectLog("the check of the exchange account failed")
		slow.Store(true)
		for range 60 {
			if !repeating.Load() {
				time.Sleep(time.Second)
			}
		}
		begun := time.Now()
		must(must(command.Submit(a.stateDir("BTC"), command.Request{Control: controlcmd.Pause})).Wait(a.t.Context()))
		if took := time.Since(begun); took > 15*time.Second || !repeating.Load() {
			a.t.Errorf("expected a response within 15s during a preflight (%t), found %v", repeating.Load(), took)
		}
		slow.Store(false)
		time.Sleep(time.Minute)
	})
}

// The world fails the test if Kraken refuses a request.
func TestCheckAndThenARunStayWithinKrakensRateLimit(t *testing.T) {
	for _, checks := range []int{1, 3} {
		runPortfolio(t, keying{venue: "kraken"}, func(a *portfolioWorld) {
			a.spec = hourlyTicks
			for range checks {
				if r := a.checkVenue(); !r.Passed() {
					a.t.Fatalf("expected a pass, found %s", r.Summary())
				}
			}
			a.start("BTC")
			a.t.Log("bought after", a.awaitHeld(1, time.Minute))
			time.Sleep(2 * time.Second)
			a.setPrice(1800, "BTC")
			a.t.Log("sold after", a.awaitHeld(0, 10*time.Second))
		})
	}
}

func TestHolderSellsAfterItsCAWasRotated(t *testing.T) {
	runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
		trust := func(der []byte) {
			a.write("ca/ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
		}
		trust(certificate.Leaf.Raw)
		check(httpx.TrustFolder(filepath.Join(a.dir, "ca")))
		defer func() { check(httpx.TrustFolder("")) }()
		a.spec = "risk: {exchangeStop: false}"
		a.start("BTC")
		a.awaitHeld(1, time.Minute)
		time.Sleep(10 * time.Second)

		public, key, err := ed25519.GenerateKey(nil)
		check(err)
		template := &x509.Certificate{DNSNames: certificate.Leaf.DNSNames, NotAfter: certificate.Leaf.NotAfter}
		der := must(x509.CreateCertificate(rand.Reader, template, template, public, key))
		trust(der)
		a.rotated.Store(&tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
		a.setPrice(1800, "BTC")
		a.t.Log("sold after", a.awaitHeld(0, 15*time.Second))
	})
}
