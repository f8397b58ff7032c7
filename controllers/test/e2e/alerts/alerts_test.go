//go:build linux

package alerts

import (
	"cmp"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// disruption is something that goes wrong for an agent, and the alerts that must come of it.
type disruption struct {
	agent, cause, spec string
	alerts             []string
	// onDesk puts the agent into the namespace that gets a RiskPolicy.
	onDesk bool
	// prepare runs before the agent is created.
	prepare func(*testing.T, *agent)
	// begin lets it go wrong. Without it, the agent is in trouble from the beginning.
	begin func(*testing.T, *agent)
}

// disruptions returns them all. The words in capitals in a spec are addresses of the outside world.
func disruptions(o *outside) []disruption {
	return []disruption{
		{
			agent: "silent", cause: "its only price source fails for good",
			spec:   `{oracle: {sources: [{name: feed, http: {url: FEED/silent, price: $.price}}]}}`,
			alerts: []string{"TauDaemonOracleStale", "TauDaemonUnhealthy"},
			begin:  func(*testing.T, *agent) { o.silent.Store(true) },
		},
		{
			agent: "flapping", cause: "its only price source fails now and then",
			spec:   `{oracle: {sources: [{name: feed, http: {url: FEED/flapping, price: $.price}}]}}`,
			alerts: []string{"TauDaemonAnomalies"},
		},
		{
			agent: "slow", cause: "its disk is slow", spec: `{tick: {deadline: 500ms}}`,
			alerts: []string{"TauDaemonTickSlow"},
			begin:  func(t *testing.T, a *agent) { delayDisk(t, a, 700*time.Millisecond) },
		},
		{
			// It halts after 5m.
			agent: "hung", cause: "its disk does not answer", spec: `{tick: {deadline: 150s}, lease: {duration: 10m}}`,
			alerts: []string{"TauDaemonTickLate"},
			begin:  func(t *testing.T, a *agent) { delayDisk(t, a, time.Hour) },
		},
		{
			agent: "signalless", cause: "its strategy can't be reached",
			spec:   `{strategy: {http: {url: "http://127.0.0.1:1/"}}}`,
			alerts: []string{"TauDaemonProblem"},
		},
		{
			agent: "full", cause: "its disk is nearly full", spec: `{}`,
			alerts: []string{"TauDaemonDiskLow"}, prepare: useSmallDisk, begin: fillDisk,
		},
		{
			agent: "unarchived", cause: "the store of its archive fails",
			spec:   `{ledger: {archive: {secretRef: {name: archive}}}}`,
			alerts: []string{"TauDaemonArchiveLagging"},
			begin:  func(*testing.T, *agent) { o.store.Fail(archivetest.Down) },
		},
		{
			agent: "damaged", cause: "a bit of its ledger flips", spec: `{}`,
			alerts: []string{"TauDaemonHalted"},
			begin: func(t *testing.T, a *agent) {
				a.restart(t, func(ledger string) {
					segment := filepath.Join(ledger, strings.Repeat("0", 20)+".log")
					text, err := os.ReadFile(segment)
					must(t, err)
					text[len(text)/2] ^= 1
					must(t, os.WriteFile(segment, text, 0o600))
				})
			},
		},
		{
			agent: "forged", cause: "an attacker gives its ledger another key", spec: `{}`,
			alerts: []string{"TauDaemonLedgerRejected"},
			begin: func(t *testing.T, a *agent) {
				a.restart(t, func(ledger string) {
					for _, file := range []string{"ledger.key", "ledger.pub", "checkpoint", "manifest"} {
						must(t, os.RemoveAll(filepath.Join(ledger, file)))
					}
				})
			},
		},
		{
			agent: "lost", cause: "its node is gone", spec: `{}`,
			alerts: []string{"TauDaemonReportStale"},
			begin:  func(t *testing.T, a *agent) { must(t, a.daemon(t).Process.Signal(syscall.SIGSTOP)) },
		},
		{
			agent: "evicted", cause: "its pod is evicted while it holds a position, and finds no other node",
			spec: `{strategy: {http: {url: FEED/long}},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonPositionUnguarded", "TauDaemonPending"}, begin: evictWithAPosition,
		},
		{
			agent: "gapped", cause: "the price halves while it holds a position",
			spec: `{strategy: {http: {url: FEED/long}}, economics: {capital: "2500"},
			  risk: {maxLossPerDay: 100, maxTotalLoss: 2000, maxDrawdownBps: 1000, stopLossBps: 100},
			  oracle: {sources: [{name: feed, http: {url: FEED/gapping, price: $.price}}]}}`,
			alerts: []string{
				"TauDaemonLossLimitReached", "TauDaemonMaxLossExceeded", "TauDaemonQuarantined",
				"TauDaemonQuarantineProlonged",
			},
			begin: func(t *testing.T, a *agent) {
				untilHolding(t, a)
				o.gapped.Store(true)
			},
		},
		{
			agent: "churning", cause: "it trades all of its capital at every other tick",
			//nolint:lll // a raw string can't be wrapped
			spec: `{economics: {capital: "2001", feeBpsBuy: 0, feeBpsSell: 0, slippageBpsLimit: 0}, risk: {cooldownTicks: 0, maxPositionTicks: 1},
			  strategy: {http: {url: FEED/long}}, oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonHighTurnover"},
		},
		{
			agent:  "guessed",
			cause:  "an attacker guesses its inbox's token",
			spec:   `{strategy: {inbox: {secretRef: {name: inbox}}}}`,
			alerts: []string{"TauDaemonInboxUnauthorized"},
			begin:  guessTokens,
		},
		{
			agent: "cut-off", cause: "it does not reach the API server", spec: `{}`,
			alerts: []string{"TauDaemonLeaseThin"},
			prepare: func(t *testing.T, a *agent) {
				address, shut := a.node.door(t)
				a.useAPIServer(address)
				a.cutOff = shut
			},
			begin: func(_ *testing.T, a *agent) { a.cutOff() },
		},
		{
			agent: "stuck", cause: "the exchange is away while it holds a position",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: EXCHANGE, secretRef: {name: kraken}}},
			  strategy: {http: {url: FEED/long}}, economics: {capital: "100000"},
			  risk: {stopLossBps: 300, maxDrawdownBps: 9000, maxLossPerDay: 90000, maxTotalLoss: 90000},
			  oracle: {sources: [{name: feed, http: {url: FEED/falling, price: $.price}}]}}`,
			alerts: []string{"TauDaemonExitPending", "TauDaemonNoExitPossible"},
			begin: func(t *testing.T, a *agent) {
				untilHolding(t, a)
				o.exchange.CloseClientConnections()
				must(t, o.exchange.Listener.Close())
				o.fallen.Store(true)
			},
		},
		{
			agent: "revoked", cause: "its key loses the right to trade while it holds a position",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: REVOKED, secretRef: {name: revoked}}},
			  strategy: {http: {url: FEED/long}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000, exchangeStop: false}, lease: {duration: 30s},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonNoExitPossible"},
		},
		{
			agent: "denied", cause: "the exchange loses the response to an order, and denies every query",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: DENYING, secretRef: {name: denied}}},
			  strategy: {signal: {bandWindow: 2, bandBps: -5000, trendWindow: 0}},
			  economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonOrderUnresolved"},
		},
		{
			agent: "unprotected", cause: "the exchange accepts no stop order",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: RESTRICTED, secretRef: {name: restricted}}},
			  strategy: {http: {url: FEED/long}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000, maxDrawdownBps: 9000, stopLossBps: 300},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonExchangeStopMissing"},
		},
		{
			agent: "shelved", cause: "it is halted, suspended and deleted while it holds a position",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: SHELVED, secretRef: {name: shelved}}},
			  strategy: {http: {url: FEED/long}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000, maxDrawdownBps: 9000, stopLossBps: 300},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonPositionUnguarded", "TauDaemonDeletionWaits"}, begin: stopAndDeleteAHolder,
		},
		{
			agent: "overcharged", cause: "the exchange's fee is above the configured one",
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: COSTLY, secretRef: {name: costly}}},
			  strategy: {signal: {}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonPreflightFailing"},
		},
		{
			agent: "switched", cause: "a policy with a kill switch has no allocation for it", onDesk: true,
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: SWITCHED, secretRef: {name: switched}}},
			  strategy: {signal: {}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonKillSwitch", "TauDaemonPolicyViolated"}, begin: engageKillSwitch,
		},
		{
			agent: "forbidden", cause: "it may not read the policy", onDesk: true,
			spec: `{mode: Live, market: ETH/USD, venue: {kraken: {url: FORBIDDEN, secretRef: {name: forbidden}}},
			  strategy: {signal: {}}, economics: {capital: "100000"},
			  risk: {maxLossPerDay: 90000, maxTotalLoss: 90000},
			  oracle: {sources: [{name: feed, http: {url: FEED/price, price: $.price}}]}}`,
			alerts: []string{"TauDaemonPolicyUnreadable"}, prepare: forbidPolicies,
		},
		{
			agent:  "refused",
			cause:  "its spec asks for an image that the operator does not allow",
			spec:   `{pod: {image: registry.test/mine}}`,
			alerts: []string{"TauDaemonStalled"},
		},
	}
}

// outside is the world that the agents ask.
type outside struct {
	feed, exchange, denying, restricted, costly *httptest.Server
	switched, forbidden, archive, revoked       *httptest.Server
	shelved                                     *httptest.Server
	store                                       archivetest.Store
	kraken                                      *krakentest.Server
	silent, gapped, fallen                      atomic.Bool
}

const (
	apiKey    = "KEYkeyKEYkeyKEYkeyKEYkey"
	apiSecret = "U0VDUkVUc2VjcmV0U0VDUkVUc2VjcmV0"
)

func newOutside(t *testing.T) *outside {
	t.Helper()
	price := fixed.MustParse
	options := krakentest.Options{
		Key:          apiKey,
		Secret:       apiSecret,
		Pair:         "XETHZUSD",
		Base:         "XETH",
		Quote:        "ZUSD",
		LotDecimals:  8,
		PairDecimals: 2,
		FeeBps:       26,
		Balances:     map[string]fixed.Value{"ZUSD": price("100000")},
	}
	o := &outside{kraken: krakentest.New(options)}
	denying := krakentest.New(options)
	// After the preflight.
	denying.Fail(krakentest.Fault{Method: "AddOrder", Times: -1, Unexecuted: true, Status: 520, Before: func() {
		denying.Fail(krakentest.Fault{
			Method: "ClosedOrders",
			Times:  -1,
			Errors: []string{"EGeneral:Permission denied"},
		})
	}})
	o.denying = httptest.NewTLSServer(denying) // with the same certificate as the other exchange
	t.Cleanup(o.denying.Close)
	restricted := krakentest.New(options)
	switched := krakentest.New(options)
	forbidden := krakentest.New(options)
	o.switched = httptest.NewTLSServer(switched)
	o.forbidden = httptest.NewTLSServer(forbidden)
	t.Cleanup(o.switched.Close)
	t.Cleanup(o.forbidden.Close)
	shelved := krakentest.New(options)
	o.shelved = httptest.NewTLSServer(shelved)
	t.Cleanup(o.shelved.Close)
	revoked := krakentest.New(options)
	revoke := sync.OnceFunc(func() {
		revoked.Fail(krakentest.Fault{
			Method: krakentest.ValidateOrder, Times: -1, Errors: []string{"EGeneral:Permission denied"},
		})
	})
	o.revoked = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if revoked.Balance("XETH") > 0 {
			revoke()
		}
		revoked.ServeHTTP(w, r)
	}))
	t.Cleanup(o.revoked.Close)
	options.FeeBps = 500
	costly := krakentest.New(options)
	o.costly = httptest.NewTLSServer(costly)
	t.Cleanup(o.costly.Close)
	for _, s := range []*krakentest.Server{
		o.kraken, denying, restricted, switched, forbidden, costly, revoked, shelved,
	} {
		s.SetBook([]krakentest.Level{{Price: price("1999"), Qty: price("50")}}, []krakentest.Level{
			{Price: price("2001"), Qty: price("50")},
		})
	}
	o.restricted = httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if restricted.Balance("XETH") > 0 {
			restricted.SetStatus("post_only")
		}
		restricted.ServeHTTP(w, r)
	}))
	t.Cleanup(o.restricted.Close)
	o.archive = httptest.NewTLSServer(&o.store)
	t.Cleanup(o.archive.Close)
	o.exchange = httptest.NewTLSServer(o.kraken)
	quote := func(fails func() bool) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			if fails() {
				http.Error(w, "maintenance", http.StatusServiceUnavailable)
				return
			}
			_, _ = fmt.Fprint(w, `{"price":"2000"}`)
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("/price", quote(func() bool { return false }))
	mux.HandleFunc("/silent", quote(o.silent.Load))
	mux.HandleFunc("/flapping", quote(func() bool { return time.Now().Unix()%8 < 2 }))
	for path, halved := range map[string]*atomic.Bool{"/gapping": &o.gapped, "/falling": &o.fallen} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"price":%q}`, map[bool]string{false: "2000", true: "1000"}[halved.Load()])
		})
	}
	mux.HandleFunc("/long", func(w http.ResponseWriter, r *http.Request) { // a strategy that always wants a position
		var question struct{ Tick uint64 }
		if json.NewDecoder(r.Body).Decode(&question) == nil {
			_, _ = fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, question.Tick)
		}
	})
	o.feed = httptest.NewServer(mux)
	t.Cleanup(o.feed.Close)
	t.Cleanup(o.exchange.Close)
	return o
}

// delayDisk makes every sync of the ledger take longer.
func delayDisk(t *testing.T, a *agent, by time.Duration) {
	strace, err := exec.LookPath("strace")
	must(t, err)
	pid := a.daemon(t).Process.Pid
	a.node.start(t, exec.Command(strace, "-f", "-qq", "-o", "/dev/null", "-p", strconv.Itoa(pid),
		"-e", "trace=fdatasync", "-e", fmt.Sprintf("inject=fdatasync:delay_enter=%dms", by.Milliseconds())))
}

// untilHolding waits until the agent's status shows a position.
func untilHolding(t *testing.T, a *agent) {
	until(t, "a position", func() bool {
		td := &v1alpha1.TauDaemon{}
		must(t, a.node.api.Get(t.Context(), client.ObjectKey{Namespace: a.namespace, Name: a.name}, td))
		return td.Status.Position != nil && td.Status.Position.Cost != ""
	})
}

// evictWithAPosition ends the agent's pod as soon as its status shows a position.
func evictWithAPosition(t *testing.T, a *agent) {
	untilHolding(t, a)
	a.neverStartAgain()
	must(t, a.daemon(t).Process.Kill())
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: a.pod()}}
	must(t, a.node.api.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
}

// stopAndDeleteAHolder halts and suspends the agent as soon as its status shows a position, and deletes it.
func stopAndDeleteAHolder(t *testing.T, a *agent) {
	untilHolding(t, a)
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: a.name}}
	stop := `{"metadata":{"annotations":{"taudaemon.io/verb":"1 halt"}},"spec":{"suspend":true}}`
	must(t, a.node.api.Patch(t.Context(), td, client.RawPatch(types.MergePatchType, []byte(stop))))
	must(t, a.node.api.Delete(t.Context(), td))
}

// guessTokens sends wrong tokens to the agent's inbox until the test ends. It waits for no response.
func guessTokens(t *testing.T, a *agent) {
	ctx := t.Context()
	inbox := variable(a.daemon(t), "TAUD_INBOX_LISTEN")
	go func() {
		for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			if c, err := new(net.Dialer).DialContext(ctx, "tcp", inbox); err == nil {
				_, _ = fmt.Fprint(c, "POST /guess HTTP/1.1\r\nHost: inbox\r\n\r\n")
				_ = c.Close()
			}
		}
	}()
}

// fillDisk leaves less than a thirty-second of the disk free.
func fillDisk(t *testing.T, a *agent) {
	var disk syscall.Statfs_t
	must(t, syscall.Statfs(a.ledger(t), &disk))
	free := int(disk.Bavail) * int(disk.Bsize)
	must(t, os.WriteFile(filepath.Join(a.ledger(t), "..", "other"),
		make([]byte, free-int(disk.Blocks)*int(disk.Bsize)/40), 0o600))
}

func TestEveryAlertArrivesForItsCauseLong(t *testing.T) {
	tier.Long(t)
	n := newNode(t)
	o := newOutside(t)
	certificate := filepath.Join(n.dir, "exchange.pem")
	must(t, os.WriteFile(certificate,
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: o.exchange.Certificate().Raw}), 0o600))
	for _, name := range []string{"kraken", "denied", "restricted", "costly", "revoked", "shelved"} {
		must(t, n.api.Create(t.Context(), &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: n.namespace, Name: name},
			StringData: map[string]string{
				credential.APIKey:       apiKey,
				credential.PrivateKey:   apiSecret,
				credential.AllowedHosts: "127.0.0.1",
			},
		}))
	}
	must(t, n.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: n.namespace, Name: "inbox"},
		StringData: map[string]string{"allowed-inbox": "true", credential.Token: "a-token-of-enough-characters"},
	}))
	must(t, n.api.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: n.namespace, Name: "archive"},
		StringData: map[string]string{
			"url":               o.archive.URL + "/" + archivetest.Bucket + "/prod",
			"access-key-id":     "test-key-id",
			"secret-access-key": "test-secret-key",
			"ledger-key":        "9f27c4e1b0d8365a7e42c9f1a6038bd5",
		},
	}))
	stop := n.operator(t, "--agent-ca-file="+certificate)

	all := disruptions(o)
	addresses := strings.NewReplacer("FEED", o.feed.URL, "EXCHANGE", o.exchange.URL, "DENYING", o.denying.URL,
		"RESTRICTED", o.restricted.URL, "COSTLY", o.costly.URL, "SWITCHED", o.switched.URL,
		"FORBIDDEN", o.forbidden.URL, "REVOKED", o.revoked.URL, "SHELVED", o.shelved.URL)
	namespaces := map[bool]string{false: n.namespace, true: n.newDesk(t)}
	agents := map[string]*agent{}
	for _, disruption := range append(all, disruption{agent: "steady", spec: steady}) {
		a := &agent{node: n, namespace: namespaces[disruption.onDesk], name: disruption.agent}
		if disruption.prepare != nil {
			disruption.prepare(t, a)
		}
		a.declare(t, addresses.Replace(disruption.spec))
		agents[a.name] = a
	}
	for _, a := range agents {
		if a.name != "refused" { // It gets no pod.
			a.daemon(t)
		}
	}
	scrapes := n.scrapes(t, "config/monitoring", "PodMonitor")
	service := &corev1.Service{}
	must(t, yaml.Unmarshal([]byte(documents(t, "config/service-monitors", "Service")[0]), service))
	must(t, n.api.Create(t.Context(), service))
	byService := n.scrapes(t, "config/service-monitors", "ServiceMonitor")
	if !slices.Equal(flat(scrapes), flat(byService)) {
		t.Errorf("expected ServiceMonitors to find what PodMonitors find:\n%s\nfound:\n%s",
			strings.Join(flat(scrapes), "\n"), strings.Join(flat(byService), "\n"))
	}
	s := n.monitor(t, scrapes)

	expected := map[string]bool{"TauDaemonOperatorDown": true}
	t.Run("while the operator runs", func(t *testing.T) {
		t.Run("the dashboards have data", func(t *testing.T) { t.Parallel(); s.dashboards(t) })
		for _, disruption := range all {
			for _, name := range disruption.alerts {
				expected[name] = true
			}
			t.Run(disruption.cause, func(t *testing.T) {
				t.Parallel()
				if disruption.begin != nil {
					until(t, "a tick", func() bool {
						return s.query(t, `taud_ticks_total{pod="`+disruption.agent+`-taud-0"} > 1`) > 0
					})
					disruption.begin(t, agents[disruption.agent])
				}
				begun := time.Now()
				for _, name := range disruption.alerts {
					s.expect(t, name, disruption.agent, begun)
				}
			})
		}
	})
	begun := time.Now()
	stop()
	until(t, "an alert about the operator since its end", func() bool { // a busy machine may cause one before
		a, arrived := s.about("TauDaemonOperatorDown", "")
		return arrived && a.StartsAt.After(begun)
	})
	s.expect(t, "TauDaemonOperatorDown", "", begun)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.arrived {
		if a.Labels["pod"] == "steady-taud-0" || a.Labels["name"] == "steady" {
			t.Errorf("expected no alert about an agent that trades, found %+v", a)
		}
	}
	rules, err := os.ReadFile("../../../../config/monitoring/alerts.yaml")
	must(t, err)
	for _, line := range strings.Split(string(rules), "\n") {
		if _, name, found := strings.Cut(line, "- alert: "); found && !expected[name] {
			t.Errorf("%s: expected a cause in this test, found none", name)
		}
	}
}

// expect waits until an alert arrives, and checks what the person on call reads.
func (s *stack) expect(t *testing.T, name, agent string, begun time.Time) {
	t.Helper()
	var a alert
	until(t, name, func() (arrived bool) { a, arrived = s.about(name, agent); return arrived })
	t.Logf("%s after %.0f s: %s", name, time.Since(begun).Seconds(), a.Annotations["summary"])
	_, link, _ := strings.Cut(a.Annotations["runbook_url"], "/blob/main/")
	page, anchor, _ := strings.Cut(link, "#")
	runbooks, err := os.ReadFile(filepath.Join("../../../..", page))
	if err != nil || anchor != strings.ToLower(name) || !strings.Contains(string(runbooks), `<a id="`+anchor+`">`) {
		t.Errorf("%s: expected a link to its runbook, found %q, %v", name, a.Annotations["runbook_url"], err)
	}
	text := a.Annotations["summary"]
	if text == "" || strings.Contains(text, "<no value>") || strings.Contains(text, "  ") ||
		agent != "" && !strings.Contains(text, agent) {
		t.Errorf("%s: expected a summary that names the agent, found %q", name, text)
	}
}

// ill has the panels that are empty for a healthy agent, and an agent that has data for them.
var ill = map[string]string{
	"Anomalies by code": "flapping", "Halt reason": "damaged", "Problems over time": "signalless",
}

// dashboards runs each query of both dashboards.
func (s *stack) dashboards(t *testing.T) {
	for _, file := range []string{"fleet.json", "agent.json"} {
		text, err := os.ReadFile("../../../../config/monitoring/" + file)
		must(t, err)
		var board struct {
			Panels []struct {
				Title   string
				Targets []struct{ Expr string }
			}
		}
		must(t, json.Unmarshal(text, &board))
		for _, panel := range board.Panels {
			agent := cmp.Or(ill[panel.Title], "steady")
			for _, target := range panel.Targets {
				query := strings.NewReplacer(`=~"$namespace"`, `=~".+"`, `="$namespace"`, `!=""`, `${agent}`,
					agent).Replace(target.Expr)
				until(t, file+", "+panel.Title+": data for "+query, func() bool { return s.query(t, query) > 0 })
			}
		}
	}
}
