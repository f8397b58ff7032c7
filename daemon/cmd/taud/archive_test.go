package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/s3server"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestArchiveOnARealStoreLong runs real daemons, Live on a fake Kraken, with their archives on SeaweedFS.
func TestArchiveOnARealStoreLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	store := s3server.SeaweedFS(t)
	for name, scenario := range map[string]func(*archivedAgent){
		"check":      checkTriesTheStore,
		"lost":       lostFolderKeepsPositionStopAndPause,
		"superseded": secondDaemonSupersedesTheFirst,
		"race":       oneOfTwoNewDaemonsBuys,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario(newArchivedAgent(t, store, name))
		})
	}
}

// TestArchiveOnMinIOLong checks a second real store, restores a lost folder from it, and audits the
// result. It leaves the scenarios that wait for ticks to SeaweedFS.
func TestArchiveOnMinIOLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	a := newArchivedAgent(t, s3server.MinIO(t), "prod")
	checkTriesTheStore(a)

	dir := auditedAgent(t, "ledger: {archive: {secretRef: {name: archive}}}")
	a.writeArchiveSecret(dir)
	trade(t, dir, 30, syscall.SIGTERM)
	lost, err := ledger.Verify(ledgerOf(t, dir), ledger.VerifyOptions{})
	a.must(err)
	a.must(os.RemoveAll(filepath.Join(dir, "data")))
	trade(t, dir, lost.Head.Size+30, syscall.SIGTERM)
	restored, err := ledger.Verify(ledgerOf(t, dir), ledger.VerifyOptions{})
	if err != nil || restored.Origin != lost.Origin {
		t.Errorf("expected the ledger %s, found %s and %v", lost.Origin, restored.Origin, err)
	}

	want := fmt.Sprintf("one history of %d records", restored.Head.Size)
	out, err := a.fetch(dir, "--audit", filepath.Join(t.TempDir(), "copy")).CombinedOutput()
	if err != nil || !strings.Contains(string(out), want) {
		t.Errorf("expected an audit that passes with %q, found %v: %s", want, err, out)
	}
}

func TestBacktestIgnoresTheArchiveAndSaysSo(t *testing.T) {
	var requests atomic.Int64
	store := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer store.Close()
	dir := folder(t, "ledger: {archive: {secretRef: {name: archive}}}")
	if err := archivetest.WriteSecret(archiveSecretOf(dir), store.URL); err != nil {
		t.Fatal(err)
	}
	var candles strings.Builder
	for i := range 100 {
		fmt.Fprintf(&candles, "%d,100,101,99,100,1\n", 1_704_067_200+3600*i)
	}
	put(t, dir, "a.csv", candles.String())
	for _, flags := range [][]string{
		{"--ledger", filepath.Join(dir, "recorded")},
		{"--set", "risk.stopLossBps=100,200"},
	} {
		code, _, stderr := runCLI(t, append([]string{
			"backtest", "--config", filepath.Join(dir, "agent.yaml"), "--data", filepath.Join(dir, "a.csv"),
		}, flags...)...)
		if code != 0 || !strings.Contains(stderr, "spec.ledger.archive is ignored") || requests.Load() != 0 {
			t.Errorf("%v: expected a note and no request, found exit %d, %d requests and %q",
				flags, code, requests.Load(), stderr)
		}
	}
}

// archivedAgent is an agent with an exchange account and an archive. It may run in several folders.
type archivedAgent struct {
	*testing.T
	exchange *krakentest.Server
	// world is the URL of the exchange, the price and the strategy. url is that of the archive.
	world, url string
	storeDown  atomic.Bool
	flat       atomic.Bool  // the strategy's target
	ticks      atomic.Int64 // the strategy's requests
}

func newArchivedAgent(t *testing.T, store *s3server.Store, prefix string) *archivedAgent {
	a := &archivedAgent{T: t, exchange: krakentest.New(krakentest.Options{
		Key: apiKey, Secret: apiSecret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD", LotDecimals: 8, PairDecimals: 2,
		FeeBps: 26, Balances: map[string]fixed.Value{"ZUSD": 100_000 * fixed.One}, Foreign: 3 * fixed.One,
	})}
	level := []krakentest.Level{{Price: 2000 * fixed.One, Qty: 50 * fixed.One}}
	a.exchange.SetBook(level, level)
	target, err := url.Parse(store.URL)
	a.must(err)
	proxy := httputil.NewSingleHostReverseProxy(target) // It keeps the Host header, which is signed.
	world := http.NewServeMux()
	world.Handle("/0/", a.exchange)
	world.HandleFunc("/strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request) // the daemon rejects a response for another tick
		want := core.Long
		if a.flat.Load() {
			want = core.Flat
		}
		a.ticks.Add(1)
		_, _ = fmt.Fprintf(w, `{"tick":%d,"want":%q}`, request.Tick, want)
	})
	world.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if a.storeDown.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		proxy.ServeHTTP(w, r)
	})
	server := httptest.NewServer(world)
	t.Cleanup(server.Close)
	a.world = server.URL
	a.url = server.URL + "/" + s3server.Bucket + "/" + prefix
	return a
}

func (a *archivedAgent) must(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

func archiveSecretOf(dir string) string { return filepath.Join(dir, "secrets", "archive") }

// folder returns a new folder with the agent's manifest and Secrets. more is merged into the spec.
func (a *archivedAgent) folder(more ...string) string {
	dir := a.TempDir()
	put(a.T, dir, "agent.yaml", configtest.Admitted(fastSpec, fmt.Sprintf(krakenVenue, a.world), fmt.Sprintf(`
tick: {interval: 1s, deadline: 5s}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}
strategy: {http: {url: "%s/strategy"}}
economics: {capital: "100000", tradeQuantity: "1", feeBpsBuy: 26, feeBpsSell: 26}
risk: {maxDrawdownBps: 9000, cooldownTicks: 0, stopLossBps: 300, exchangeStop: true}
ledger: {archive: {secretRef: {name: archive}}}
`, prices(a.T), a.world), strings.Join(more, "\n")))
	put(a.T, secretOf(dir), credential.APIKey, apiKey)
	put(a.T, secretOf(dir), credential.PrivateKey, apiSecret)
	put(a.T, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
	a.writeArchiveSecret(dir)
	return dir
}

func (a *archivedAgent) writeArchiveSecret(dir string) {
	a.must(archivetest.WriteSecret(archiveSecretOf(dir), ""))
	put(a.T, archiveSecretOf(dir), credential.ArchiveURL, a.url)
	put(a.T, archiveSecretOf(dir), credential.AccessKeyID, s3server.AccessKeyID)
	put(a.T, archiveSecretOf(dir), credential.SecretAccessKey, s3server.SecretAccessKey)
}

// fetch returns the command that downloads the archive of the agent in dir.
func (a *archivedAgent) fetch(dir string, args ...string) *exec.Cmd {
	c := taud(a.T, append([]string{"ledger", "fetch", a.url + "/" + agentIn(a.T, dir).Path()}, args...)...)
	c.Env = append(c.Env, "AWS_ACCESS_KEY_ID="+s3server.AccessKeyID, "AWS_SECRET_ACCESS_KEY="+s3server.SecretAccessKey)
	return c
}

// start starts a daemon, which is killed with the test. See logOf.
func (a *archivedAgent) start(dir string) *exec.Cmd {
	log, err := os.Create(filepath.Join(dir, "log"))
	a.must(err)
	defer log.Close()
	daemon := taud(a.T, "run", "--admitted", "--config", filepath.Join(dir, "agent.yaml"))
	daemon.Stdout = log
	daemon.Stderr = log
	a.must(daemon.Start())
	a.Cleanup(func() {
		_ = daemon.Wait() // The test's context has killed it.
		if a.Failed() {
			a.Log(logOf(dir))
		}
	})
	return daemon
}

// logOf returns the output of the last daemon that was started in dir.
func logOf(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "log")) // start has created it
	return string(text)
}

func (a *archivedAgent) awaitTicks(n int64) {
	until := a.ticks.Load() + n
	waitFor(a.T, "more ticks", func() bool { return a.ticks.Load() >= until })
}

// awaitStop returns the stop that rests at the exchange, two ticks after there is one.
func (a *archivedAgent) awaitStop() krakentest.Order {
	waitFor(a.T, "a stop order", func() bool { return len(a.exchange.Stops()) > 0 })
	a.awaitTicks(2)
	return a.exchange.Stops()[0]
}

// sell has the strategy sell. The account must keep its owner's coins.
func (a *archivedAgent) sell() {
	a.flat.Store(true)
	waitFor(a.T, "a sale", func() bool { return a.exchange.Balance("XETH") <= 3*fixed.One })
	a.awaitTicks(2)
}

// expectOrders checks the number of orders that the exchange has had, stops included.
func (a *archivedAgent) expectOrders(want int) {
	a.Helper()
	if orders := a.exchange.Orders(); len(orders) != want || a.exchange.Oversold() != 0 {
		a.Fatalf("expected %d orders and nothing oversold, found %+v and %s", want, orders, a.exchange.Oversold())
	}
}

func checkTriesTheStore(a *archivedAgent) {
	careless := &archivetest.Store{}
	careless.Fail(archivetest.IgnoresConditions)
	server := httptest.NewServer(careless)
	defer server.Close()
	for _, c := range []struct {
		key, value string
		code       int
		want       string
	}{
		{credential.ArchiveRegion, "us-east-1", 0, "the store keeps a second daemon out, and has 0 records"},
		{credential.SecretAccessKey, "wrong", 1, "the secret-access-key is wrong"},
		{credential.AccessKeyID, "wrong", 1, "the store does not know the access-key-id"},
		{credential.ArchiveURL, a.world + "/missing/prod", 1, "the bucket does not exist"},
		{credential.ArchiveURL, server.URL + "/" + archivetest.Bucket, 1, "the store ignores conditional writes"},
	} {
		dir := a.folder()
		put(a.T, archiveSecretOf(dir), c.key, c.value)
		code, stdout, stderr := runCLI(a.T, "check", "--admitted", "--config", filepath.Join(dir, "agent.yaml"))
		if code != c.code || !strings.Contains(stdout+stderr, c.want) {
			a.Errorf("%s %s: expected exit %d with %q, found %d: %s%s",
				c.key, c.value, c.code, c.want, code, stdout, stderr)
		}
	}
}

func lostFolderKeepsPositionStopAndPause(a *archivedAgent) {
	dir := a.folder(`risk: {rules: [{name: one-a-day, when: bought, for: 24h}]}`)
	daemon := a.start(dir)
	stop := a.awaitStop()
	a.must(daemon.Process.Kill())
	_ = daemon.Wait() // it was killed
	lost, err := ledger.Verify(ledgerOf(a.T, dir), ledger.VerifyOptions{})
	a.must(err)
	a.must(os.RemoveAll(filepath.Join(dir, "data")))

	a.start(dir)
	a.awaitTicks(1)
	if found := a.awaitStop(); found.TxID != stop.TxID || !strings.Contains(logOf(dir), lost.Origin) {
		a.Errorf("expected the stop %s and the origin %s, found the stop %s", stop.TxID, lost.Origin, found.TxID)
	}
	a.expectOrders(2)
	a.sell()
	a.flat.Store(false)
	a.awaitTicks(3)
	a.expectOrders(2) // The stop has become the sale.
	if _, why, _ := runCLI(a.T, "why", "--ledger", ledgerOf(a.T, dir)); !strings.Contains(why, "one-a-day") {
		a.Errorf("expected the rule to block the buy, found %q", why)
	}

	copied := filepath.Join(a.TempDir(), "copy")
	key := filepath.Join(ledgerOf(a.T, dir), "ledger.pub")
	for _, c := range []*exec.Cmd{
		a.fetch(dir, copied),
		taud(a.T, "ledger", "verify", copied, "--key", key),
		taud(a.T, "replay", copied),
		exec.CommandContext(a.Context(), tier.Program(a.T, "python3"), "../../../docs/trust/verify.py", copied,
			"--key", key),
	} {
		if out, err := c.CombinedOutput(); err != nil {
			a.Fatalf("%v: %s", err, out)
		}
	}
	filled := 0
	for _, out := range outcomes(a.T, copied) {
		filled += len(out.Fills)
	}
	if filled != 2 {
		a.Errorf("expected the buy and the sell in the copy, found %d fills", filled)
	}
}

func secondDaemonSupersedesTheFirst(a *archivedAgent) {
	const halt = "another daemon has continued this ledger's archive"
	first := a.folder()
	daemon := a.start(first)
	a.awaitStop()
	a.start(a.folder())
	waitFor(a.T, "the first daemon's halt", func() bool { return strings.Contains(logOf(first), "has the position") })
	if err := daemon.Wait(); err == nil {
		a.Error("expected the first daemon to fail, found exit 0")
	}
	a.expectOrders(2)

	a.storeDown.Store(true)
	a.sell()
	daemon = a.start(first)
	waitFor(a.T, "its halt after a restart", func() bool { return strings.Contains(logOf(first), halt) })
	_ = daemon.Wait() // it has halted
	a.expectOrders(2) // The stop has become the sale.
}

// oneOfTwoNewDaemonsBuys starts two daemons on an empty archive. Both wait for the store, and then
// compete for the first object, or for the one after their restore.
func oneOfTwoNewDaemonsBuys(a *archivedAgent) {
	a.storeDown.Store(true)
	dirs := []string{a.folder(), a.folder()}
	for _, dir := range dirs {
		a.start(dir)
	}
	for _, dir := range dirs {
		waitFor(a.T, "a wait for the store", func() bool { return strings.Contains(logOf(dir), "can't be read yet") })
	}
	a.storeDown.Store(false)
	// The daemons share a key, so the exchange may reject an order for its nonce.
	sent := regexp.MustCompile(`"side":"buy","result":"(filled|rejected)"`)
	hasBought := func(i int) bool { return sent.MatchString(logOf(dirs[i])) }
	waitFor(a.T, "a buy", func() bool { return hasBought(0) || hasBought(1) })
	a.awaitTicks(4)
	if hasBought(0) && hasBought(1) {
		a.Error("expected a buy of one daemon, found buys of both")
	}
}
