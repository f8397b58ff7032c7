//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// stories are the folders of config/samples. Each function does what the reader of a story does,
// and waits for what the story promises.
var stories = map[string]func(story, *internet){
	"01-first-try":                  firstTryThenRealPrices,
	"02-recorded-prices":            firstTry,
	"03-live-kraken":                liveKraken,
	"04-live-uniswap":               liveUniswap,
	"05-dry-run-then-live":          dryRunThenLive,
	"06-own-model":                  ownModel,
	"07-tradingview":                tradingView,
	"08-production-patch":           productionPatch,
	"09-five-pairs":                 fivePairs,
	"10-private-registry-and-proxy": privateRegistryAndProxy,
	"11-openshift":                  openShift,
	"12-release-a-quarantine":       releaseAQuarantine,
	"13-pause-at-night":             pauseAtNight,
	"14-restore-a-ledger":           restoreALedger,
	"15-tau-binary":                 tauBinary,
	"16-binance-demo":               binanceDemo,
	"17-risk-policy":                riskPolicy,
	"18-freqtrade-protections":      protections,
	"19-original-daemon":            originalDaemon,
	"20-ai-model":                   aiModel,
}

// TestSamplesRun tells all stories with the manifests and scripts as they are. Doubles stand in
// for the exchanges. The test is not parallel: it starts ten agents at once, which keeps two cores
// busy.
func TestSamplesRun(t *testing.T) {
	folders, err := filepath.Glob(filepath.Join(root, "config/samples/[0-9]*"))
	if err != nil || len(folders) != len(stories) {
		t.Fatalf("expected the stories %q, found %q, %v", slices.Sorted(maps.Keys(stories)), folders, err)
	}
	world := openInternet(t)
	var told errgroup.Group
	told.SetLimit(6)
	for folder, happens := range stories {
		told.Go(func() error {
			t.Run(folder, func(t *testing.T) {
				s := tell(t, "story-"+folder)
				s.folder = folder
				happens(s, world)
			})
			return nil
		})
	}
	_ = told.Wait() // a story fails its own test
}

// binanceDemo only has the manifest admitted, because the cluster has no double of Binance.
func binanceDemo(s story, _ *internet) { s.run("kubectl apply --dry-run=server -f agent.yaml") }

// originalDaemon only has the manifest admitted, because its deadline of a second is too short for a
// machine that starts ten agents at once. The tests of taud run it.
func originalDaemon(s story, _ *internet) { s.run("kubectl apply --dry-run=server -f agent.yaml") }

// aiModel only has the manifests admitted, because the test of docs/strategies/mcp.md runs them.
func aiModel(s story, _ *internet) { s.run("kubectl apply --dry-run=server -f .") }

// riskPolicy has the agents admitted, and the kill switch seen by the operator. It starts no pod,
// because other tests trade under a policy.
func riskPolicy(s story, _ *internet) {
	s.run("kubectl apply --dry-run=server -f . && kubectl apply -f 3-policy.yaml && sh 4-kill-switch.sh")
	s.run("kubectl wait riskpolicy default --for=jsonpath='{.status.killSwitch}'=Flatten --timeout=3m")
}

// protections runs the rules, and then breaks one. The pod must stay.
func protections(s story, _ *internet) {
	const podUID = "kubectl get pod eth-usd-taud-0 -o jsonpath='{.metadata.uid}{.metadata.deletionTimestamp}'"
	s.run("kubectl apply -f agent.yaml")
	s.eventually("on paper", runsIn(v1alpha1.ModePaper))
	before := s.run(podUID)
	s.run("sed 's/count(stopped, 24h) >= 3/not stopped/' agent.yaml | kubectl apply -f -")
	s.eventually("the rule that can never fire", func(td v1alpha1.TauDaemon) bool {
		return strings.Contains(condition(td, v1alpha1.ConditionStalled).Message, "stoploss-guard")
	})
	if after := s.run(podUID); after != before {
		s.Errorf("expected the pod %s to stay, found %s", before, after)
	}
}

func firstTry(s story, _ *internet) {
	s.run("kubectl apply -f agent.yaml")
	td := s.eventually("twenty ticks", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && lastReport(s.T, td).Tick > 20
	})
	if out, code := taud(s.T, "replay", filepath.Join(ledgers(s.T, s.namespace, td.Name), "paper")); code != 0 {
		s.Errorf("taud replay: exit %d: %s", code, out)
	}
}

// firstTryThenRealPrices replaces the simulated prices with one edit, and then undoes that edit.
func firstTryThenRealPrices(s story, world *internet) {
	firstTry(s, world)
	name := strings.TrimSpace(s.run("kubectl get taudaemons -o jsonpath='{.items[0].metadata.name}'"))
	runsOn := func(prices v1alpha1.PriceKind) (origin string) {
		return s.eventually(string(prices)+" prices", func(td v1alpha1.TauDaemon) bool {
			return isRunning(td) && td.Status.Prices == prices && td.Status.Ledger != nil && td.Status.Ledger.Size > 0
		}).Status.Ledger.Origin
	}
	first := runsOn(v1alpha1.PricesSimulated)
	s.run("../../../bin/kubectl-tau status " + name + " | sed -n 1p | grep 'simulated prices'")
	patch := "kubectl patch taudaemon " + name + " --type merge --patch "
	s.run(patch + `'{"spec":{"oracle":{"sources":[{"name":"a","http":{"price":"$.price",` +
		`"url":"http://feed-a.feeds.svc.cluster.local/price"}}]}}}'`)
	if runsOn(v1alpha1.PricesReal) == first {
		s.Errorf("expected a new ledger for real prices, found %s", first)
	}
	s.run(patch + `'{"spec":{"oracle":{"sources":null}}}'`)
	if again := runsOn(v1alpha1.PricesSimulated); again != first {
		s.Errorf("expected the ledger %s to continue, found %s", first, again)
	}
}

// createEMA returns the command that creates the ConfigMap of a Live sample's agent.
func createEMA(agent string) string {
	return "kubectl create configmap " + agent + "-strategy --from-file=../strategies/ema.py " +
		"--from-file=../../../daemon/internal/strategy/python/taud.py"
}

func liveKraken(s story, world *internet) {
	world.account(s, "kraken", "ETH")
	s.run(createEMA("eth-usd"))
	s.run("kubectl apply -f agent.yaml")
	s.eventually("live", runsIn(v1alpha1.ModeLive))
}

// liveUniswap can't trade: nobody has the key of the sample's account. The tests in
// daemon/test/integration/evm trade on a chain. Here the agent must say whose key it expects.
func liveUniswap(s story, _ *internet) {
	s.run("kubectl create secret generic wallet --from-literal=key=" +
		strings.Repeat("1", 64) + " --from-literal=infura=project " +
		"--from-literal=allowed-hosts=mainnet.infura.io --from-literal=allowed-chain=1 " +
		"--from-literal=allowed-markets=0xC02aaA39b223FE8D0A0e5C4F27eAD9083C756Cc2/0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48 " +
		"--from-literal=max-order=5000,0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48 " +
		"--from-literal=token-decimals=6,0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48 " +
		"--from-literal=allowed-router=0x7a250d5630B4cF539739dF2C5dAcb4c659F2488D")
	s.run(createEMA("eth-usdc"))
	s.run("kubectl apply -f agent.yaml")
	s.eventually("halted for the wrong key", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted && strings.Contains(condition(td,
			v1alpha1.ConditionReady).Message, "expected the key of account 0x00000000000000000000000000000000000000AA")
	})
}

func dryRunThenLive(s story, world *internet) {
	kraken := world.account(s, "kraken", "ETH")
	s.run(createEMA("eth-usd"))
	s.run("kubectl apply -f 1-dry-run.yaml")
	s.eventually("on paper", runsIn(v1alpha1.ModePaper))
	if calls := kraken.Log(); len(calls) > 0 {
		s.Errorf("expected no signed request on paper, found %q", calls)
	}
	s.run("kubectl apply -f 2-live.yaml")
	s.eventually("live", runsIn(v1alpha1.ModeLive))
	if len(kraken.Log()) == 0 {
		s.Error("expected signed requests of a live agent, found none")
	}
}

// ownModel has breakout.py in its image.
func ownModel(s story, _ *internet) {
	s.run("kubectl apply -f agent.yaml")
	s.eventually("asked its model, with a warm-up", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && strings.Contains(lastReport(s.T, td).Decision, "within the range of 50 bars")
	})
}

// tradingView sends the alert to the Service that the Ingress names: the cluster has no controller
// for an Ingress.
func tradingView(s story, _ *internet) {
	s.run("kubectl create secret generic tradingview --from-literal=allowed-inbox=true " +
		"--from-literal=token=a-token-of-enough-characters")
	s.run("kubectl apply -f agent.yaml")
	s.eventually("running", isRunning)
	s.run(`echo '{"want": "long", "id": "2026-01-15T14:30:00Z"}' | kubectl create -f - --raw ` +
		"/api/v1/namespaces/" + s.namespace +
		"/services/eth-alerts-taud:inbox/proxy/inbox/a-token-of-enough-characters")
	s.eventually("a position", func(td v1alpha1.TauDaemon) bool {
		return td.Status.Position != nil && td.Status.Position.Quantity == "0.1"
	})
}

func productionPatch(s story, world *internet) {
	world.account(s, "kraken", "ETH")
	s.run("kubectl apply -k prod")
	s.eventually("live", runsIn(v1alpha1.ModeLive))
}

func fivePairs(s story, world *internet) {
	for name, asset := range map[string]string{"eth": "ETH", "btc": "XBT", "sol": "SOL", "ada": "ADA", "ltc": "LTC"} {
		world.account(s, name+"-usd-kraken", asset)
	}
	helm(s.T, "install", "agents", "config/samples/"+s.folder, "--namespace", s.namespace)
	s.eventually("five live", runsIn(v1alpha1.ModeLive))
}

func privateRegistryAndProxy(s story, world *internet) {
	certificate, err := filepath.Abs(filepath.Join(root, "bin/exchange.crt"))
	if err != nil {
		s.Fatal(err)
	}
	s.run("kubectl create configmap corp-ca --from-file=ca.crt=" + certificate)
	s.run("kubectl apply -f agent.yaml")
	s.eventually("running", isRunning)
	if _, asked := world.proxied.Load("api.kraken.com:443"); !asked {
		s.Error("expected the agent to ask Kraken through the proxy")
	}
}

// openShift shows that the same manifest runs elsewhere. controllers/desired tests what differs on
// OpenShift.
func openShift(s story, _ *internet) {
	s.run("kubectl apply -f agent.yaml")
	s.eventually("running", isRunning)
}

// releaseAQuarantine gives the agent limits that the fee of its one buy breaches. That needs a manual
// release.
func releaseAQuarantine(s story, _ *internet) {
	const tight = `{"spec": {"tick": {"interval": "5s"}, "economics": {"capital": "20"}, "risk": {"maxDrawdownBps": 5, "maxTradesPerDay": 1},` +
		`"strategy": {"signal": {"bandWindow": 2, "bandBps": -5000, "trendWindow": 0}}}}`
	s.run("kubectl patch --local -f agent.yaml --type merge -p '" + tight + "' -o yaml | kubectl apply -f -")
	td := s.eventually("quarantined", func(td v1alpha1.TauDaemon) bool {
		return td.Status.Quarantine != nil && td.Status.Quarantine.Release == v1alpha1.ReleaseManual
	})
	s.run("sed s/q4711/" + td.Status.Quarantine.Incident + "/ release.sh | sh -e")
	s.eventually("released", isRunning)
}

func pauseAtNight(s story, _ *internet) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		s.Fatal(err)
	}
	s.run("kubectl apply -f agent.yaml")
	s.eventually("trading by day only", func(td v1alpha1.TauDaemon) bool {
		hour := time.Now().In(berlin).Hour()
		closed := strings.Contains(lastReport(s.T, td).Decision, "outside trading hours, which begin at 07:00")
		return isRunning(td) && closed == (hour < 7 || hour >= 22)
	})
	s.run("kubectl delete -f agent.yaml --timeout=60s")
}

// restoreALedger restores a backup over a ledger that has later records. It resumes the agent too
// early, so the daemon must refuse the older ledger at first.
func restoreALedger(s story, _ *internet) {
	s.run("kubectl apply -f 2-resume.yaml")
	s.eventually("a ledger", func(td v1alpha1.TauDaemon) bool { return isRunning(td) && td.Status.Ledger != nil })

	backups := s.claim("backups")
	shell(s.T, filepath.Join(root, "bin/kubectl-tau"), "--namespace", s.namespace, "ledger", "backup", "eth-usd",
		backups+"/eth-usd")
	shell(s.T, "chown", "-R", "65532:65532", backups)

	s.run(`kubectl patch taudaemon eth-usd --type merge --patch '{"spec":{"suspend":true}}'`)
	s.run("kubectl wait --for=delete pod/eth-usd-taud-0 --timeout=60s")

	s.run("kubectl apply -f 1-suspend-and-restore.yaml")
	s.run("kubectl wait pod restore --for=jsonpath={.status.phase}=Succeeded --timeout=2m")
	s.run("kubectl apply -f 2-resume.yaml")
	origin := s.run("kubectl logs restore | sed -n 's/^origin *//p'")
	s.eventually("the older ledger refused", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted && strings.Contains(condition(td,
			v1alpha1.ConditionReady).Message, v1alpha1.AnnotationAcceptLedger+"="+strings.TrimSpace(origin))
	})
	s.run("sh -e accept.sh")
	var paused bool // The agent pauses if it has ticked since the backup.
	s.eventually("the restored ledger goes on", func(td v1alpha1.TauDaemon) bool {
		paused = td.Status.State == v1alpha1.StatePaused
		return (isRunning(td) || paused) && td.Status.Ledger.Origin == strings.TrimSpace(origin)
	})
	if paused {
		shell(s.T, filepath.Join(root, "bin/kubectl-tau"), "--namespace", s.namespace, "resume", "eth-usd")
		s.eventually("running after the resume", isRunning)
	}
}

// tauBinary runs the stand-in for the Tau binary from its image. The test of docs/trust/tau-binary.md
// runs it from the claim.
func tauBinary(s story, _ *internet) {
	s.run("kubectl apply -f from-image.yaml")
	s.eventually("both engines running", func(td v1alpha1.TauDaemon) bool {
		return isRunning(td) && strings.HasPrefix(lastReport(s.T, td).Engine, "Tau "+double.Version)
	})
	s.run("kubectl delete -f from-image.yaml --timeout=60s") // It requests half a CPU.
}

// claim creates the story's one PersistentVolumeClaim, and returns its folder on this machine.
func (s story) claim(name string) string {
	s.Helper()
	// All nodes see the cluster's folder.
	folder := filepath.Join(filepath.Dir(os.Getenv("KUBECONFIG")), s.namespace)
	s.Cleanup(func() { shell(s.T, "rm", "-r", folder) })
	shell(s.T, "mkdir", folder)
	s.Cleanup(func() { kubectl(s.T, "delete", "pv", s.namespace, "--wait=false") })
	//nolint:lll // a raw string can't be wrapped
	apply(s.T, strings.NewReplacer("NAMESPACE", s.namespace, "FOLDER", folder, "CLAIM", name).Replace(`
{apiVersion: v1, kind: PersistentVolume, metadata: {name: NAMESPACE}, spec: {capacity: {storage: 64Mi}, accessModes: [ReadWriteOnce],
  claimRef: {namespace: NAMESPACE, name: CLAIM}, hostPath: {path: FOLDER, type: Directory}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: CLAIM, namespace: NAMESPACE}, spec: {accessModes: [ReadWriteOnce],
  storageClassName: "", resources: {requests: {storage: 64Mi}}}}
`))
	return folder
}

// runsIn returns whether an agent may trade in that mode.
func runsIn(mode v1alpha1.Mode) func(v1alpha1.TauDaemon) bool {
	return func(td v1alpha1.TauDaemon) bool { return isRunning(td) && td.Status.Mode == mode }
}

// story has a namespace of its own. folder is the one of config/samples that it tells.
type story struct {
	*testing.T
	namespace, kubeconfig, folder string
}

func tell(t *testing.T, namespace string) story {
	t.Helper()
	s := story{T: t, namespace: namespace, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	if err := os.WriteFile(s.kubeconfig, []byte(kubectl(t, "config", "view", "--raw", "--flatten")),
		0o600); err != nil {
		t.Fatal(err)
	}
	s.run("kubectl create namespace " + s.namespace)
	t.Cleanup(func() {
		abandon(t, client.InNamespace(s.namespace))
		deleteOnceAllowed(t, "namespace", s.namespace)
	})
	s.run("kubectl config set-context --current --namespace=" + s.namespace)
	return s
}

// run runs a shell's command in the story's folder and namespace, and returns what it printed.
func (s story) run(command string) string {
	s.Helper()
	c := exec.CommandContext(s.Context(), "sh", "-e", "-c", command)
	c.Dir = filepath.Join(root, "config/samples", s.folder)
	c.Env = append(os.Environ(), "KUBECONFIG="+s.kubeconfig)
	out, err := c.CombinedOutput()
	if err != nil {
		s.Fatalf("%s: %v: %s", command, err, out)
	}
	return string(out)
}

// eventually waits until all agents of the story are as wanted, and returns one of them.
func (s story) eventually(what string, want func(v1alpha1.TauDaemon) bool) (td v1alpha1.TauDaemon) {
	s.Helper()
	took := until(s.T, 3*time.Minute, what, func() bool {
		agents := list[v1alpha1.TauDaemon](s.T, s.namespace, &v1alpha1.TauDaemonList{})
		for _, td = range agents {
			if !want(td) {
				return false
			}
		}
		return len(agents) > 0
	}, func() string { return s.run("kubectl get pods,pvc -o wide; kubectl describe taudaemons") })
	s.Logf("%s after %.1f s", what, took.Seconds())
	return td
}

// internet has the servers that the samples name. names.yaml leads the cluster to them.
type internet struct {
	accounts sync.Map // a *krakentest.Server for each API key, and for each pair
	proxied  sync.Map // hosts that the company's proxy was asked for
}

func openInternet(t *testing.T) *internet {
	t.Helper()
	i := &internet{}
	serve(t, "443", i, withTLS)
	serve(t, "3128", http.HandlerFunc(i.proxy), (*http.Server).Serve)
	serve(t, "80", http.HandlerFunc(serveModel), (*http.Server).Serve)
	return i
}

// serveModel is the strategy at model.quant.svc, without which an agent that names it is not Ready.
func serveModel(w http.ResponseWriter, r *http.Request) {
	var request struct{ Tick uint64 }
	if json.NewDecoder(r.Body).Decode(&request) == nil {
		_, _ = fmt.Fprintf(w, `{"tick":%d,"want":"keep"}`, request.Tick)
	}
}

// account opens an account on Kraken that trades an asset for dollars, and keeps its key in a
// Secret of the story.
func (i *internet) account(s story, secret, asset string) *krakentest.Server {
	s.Helper()
	key := s.namespace + "-" + secret
	base := "X" + asset
	quote := "ZUSD"
	account := krakentest.New(krakentest.Options{
		Key:          key,
		Secret:       "c2VjcmV0",
		Pair:         base + quote,
		Base:         base,
		Quote:        quote,
		LotDecimals:  8,
		PairDecimals: 2,
		Balances:     map[string]fixed.Value{quote: 100_000 * fixed.One},
	})
	i.accounts.Store(key, account)
	i.accounts.Store(asset+"USD", account)
	s.run("kubectl create secret generic " + secret + " --from-literal=allowed-hosts=api.kraken.com" +
		" --from-literal=private-key=c2VjcmV0 --from-literal=api-key=" + key)
	return account
}

// ServeHTTP answers as Bitstamp, Coinbase or Kraken.
func (i *internet) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	now := time.Now()
	pair := r.URL.Query().Get("pair")
	switch {
	case r.Host == "www.bitstamp.net":
		_, _ = fmt.Fprintf(w, `{"bid":"%d","ask":"%[1]d","timestamp":"%d"}`, price, now.Unix())
	case r.Host == "api.exchange.coinbase.com":
		_, _ = fmt.Fprintf(w, `{"bids":[["%d","1",1]],"asks":[["%[1]d","1",1]],"time":%q}`, price,
			now.UTC().Format(time.RFC3339Nano))
	case r.URL.Path == "/0/public/Ticker":
		_, _ = fmt.Fprintf(w, `{"error":[],"result":{%q:{"a":["%d","1","1"],"b":["%[2]d","1","1"]}}}`, pair, price)
	case r.URL.Path == "/0/public/OHLC":
		(&candletest.Exchange{Now: time.Now, At: candletest.Flat(price * fixed.One)}).ServeHTTP(w, r)
	case r.URL.Path == "/0/public/Time":
		_, _ = fmt.Fprintf(w, `{"error":[],"result":{"unixtime":%d}}`, now.Unix())
	default:
		account, found := i.accounts.Load(r.Header.Get("API-Key") + pair) // a request has one of them
		if !found {
			http.NotFound(w, r)
			return
		}
		account.(*krakentest.Server).ServeHTTP(w, r)
	}
}

// proxy is a company's proxy for HTTPS, which reaches nothing but this internet.
func (i *internet) proxy(w http.ResponseWriter, r *http.Request) {
	i.proxied.Store(r.Host, true)
	server, err := net.Dial("tcp", net.JoinHostPort(hostIP, "443"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer server.Close()
	caller, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // the client is gone
	}
	defer caller.Close()
	_, _ = io.WriteString(caller, "HTTP/1.1 200 OK\r\n\r\n")
	go func() { _, _ = io.Copy(server, caller) }()
	_, _ = io.Copy(caller, server)
}
