package agent

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const nobodyListens = "http://127.0.0.1:1"

// expectTrial tries the parts, with one attempt each. want is a pattern for the error, or "<nil>".
func expectTrial(t *testing.T, dir, want string, parts ...string) {
	t.Helper()
	s, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	expectMatch(t, s.Trial(t.Context(), TrialChecks{Parts: parts}), want)
}

func expectMatch(t *testing.T, err error, want string) {
	t.Helper()
	if !regexp.MustCompile(want).MatchString(fmt.Sprint(err)) {
		t.Errorf("want an error that matches %#q, got %v", want, err)
	}
}

// serveOnly returns the URL of a server that must have got exactly these requests when the test
// ends.
func serveOnly(t *testing.T, handler http.HandlerFunc, want ...string) string {
	var mu sync.Mutex
	var got []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		line := r.Method + " " + r.URL.Path
		if r.Header.Get("API-Sign")+r.Header.Get("Authorization")+r.URL.Query().Get("signature") != "" {
			line += " signed"
		}
		got = append(got, line)
		handler(w, r)
	}))
	t.Cleanup(func() {
		server.Close()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("requests (-want +got):\n%s", diff)
		}
	})
	return server.URL
}

func respondWith(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }
}

func TestTrialComparesSourcesWithThePublicPriceOfTheVenue(t *testing.T) {
	const (
		kraken  = `{"error":[],"result":{"XETHZUSD":{"b":["100","1","1"]}}}`
		binance = `{"symbol":"ETHUSD","bidPrice":"100"}`
	)
	tickers := map[string]string{"kraken": "GET /0/public/Ticker", "binance": "GET /api/v3/ticker/bookTicker"}
	for _, c := range []struct{ venue, ticker, price, want string }{
		{"kraken", kraken, "86", "<nil>"},
		{"kraken", kraken, "84", "another market, because a gives 84.* where the venue bids 100"},
		{"kraken", "down", "5", "<nil>"},
		{"binance", binance, "5", "another market"},
	} {
		exchange := serveOnly(t, respondWith(c.ticker), tickers[c.venue])
		source := serveOnly(t, respondWith(`{"p":`+c.price+`}`), "GET /")
		dir := folder(t, configtest.Live, "market: ETH/USD", "tick: {interval: 1m, deadline: 20s}",
			fmt.Sprintf("venue: {%s: {url: %q, secretRef: {name: secret}}}", c.venue, exchange),
			fmt.Sprintf("oracle: {maxAge: 1m, sources: [{name: a, http: {url: %q, price: $.p}}]}", source))
		for _, key := range []string{"api-key", "private-key", "secret-key"} {
			put(t, secretOf(dir), key, "c2VjcmV0")
		}
		put(t, secretOf(dir), "allowed-hosts", "127.0.0.1")
		expectTrial(t, dir, c.want, "sources")
		if _, err := os.Stat(filepath.Join(dir, "data")); err == nil {
			t.Error("want no data folder, got one")
		}
	}
}

func TestTrialOnlyReachesAChangedURL(t *testing.T) {
	at := func(url string) string { return folder(t, fmt.Sprintf("strategy: {http: {url: %q}}", url)) }
	redirect := http.RedirectHandler(nobodyListens, http.StatusFound).ServeHTTP
	expectTrial(t, at(serveOnly(t, respondWith(""), "OPTIONS /")), "<nil>", "url", "program")
	expectTrial(t, at(serveOnly(t, redirect, "OPTIONS /")), "<nil>", "url")
	expectTrial(t, at(nobodyListens), "^spec.strategy.http.url: .*connection refused", "url")
	expectTrial(t, at(nobodyListens), "<nil>")
}

func TestTrialFailsOnAMissingPathUnlessTheEarlierURLRespondsTheSame(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.URL.Path[1:])
		w.WriteHeader(status)
	}))
	defer server.Close()
	at := server.URL + "/"
	for _, c := range []struct{ earlier, edited, want string }{
		{at + "405", at + "404", "^spec.strategy.http.url: .* 404 Not Found; check the URL's path$"},
		{at + "200", at + "410", "410 Gone"},
		{at + "404", at + "410", "410 Gone"},
		{nobodyListens, at + "404", "404 Not Found"},
		{"", at + "404", "404 Not Found"},
		{at + "404", at + "404", "<nil>"},
		{at + "410", at + "410", "<nil>"},
		{at + "200", at + "401", "<nil>"},
		{at + "200", at + "405", "<nil>"},
		{at + "200", at + "501", "<nil>"},
	} {
		spec := fmt.Sprintf("strategy: {http: {url: %q}}", c.edited)
		s := &Setup{Config: configtest.New(t, config.Machine{}, configtest.Simulated, spec)}
		expectMatch(t, s.Trial(t.Context(), TrialChecks{Parts: []string{"url"}, EarlierURL: c.earlier}), c.want)
	}
}

func TestTrialReadsOnlyEditedCandles(t *testing.T) {
	up := httptest.NewServer(&candletest.Exchange{At: candletest.Wave, Now: time.Now})
	defer up.Close()
	unknown := httptest.NewServer(respondWith(`{"error":["EQuery:Unknown asset pair"]}`))
	defer unknown.Close()
	const spec = `
market: ETH/USD
tick: {interval: 1m}
strategy: {http: {url: "https://model.test"}, candles: Kraken, series: [{name: btc, market: BTCC/USD}]}`
	for _, c := range []struct{ own, series, part, want string }{
		{up.URL, up.URL, "candles", "<nil>"},
		{nobodyListens, up.URL, "candles", "^the candles of ETH/USD at Kraken can't be read"},
		{up.URL, unknown.URL, "candles", "^the candles of BTCC/USD at Kraken .* the series btc"},
		{nobodyListens, nobodyListens, "archive", "<nil>"},
	} {
		s := &Setup{Config: configtest.New(t, config.Machine{}, configtest.Simulated, spec)}
		s.Config.Strategy.Candles.URL = c.own
		s.Config.Strategy.Series[0].Source.URL = c.series
		expectMatch(t, s.Trial(t.Context(), TrialChecks{Parts: []string{c.part}}), c.want)
	}
}

func TestTrialOnlyListsAChangedArchive(t *testing.T) {
	at := func(url string) string {
		dir := folder(t, "ledger: {archive: {secretRef: {name: secret}}}")
		if err := archivetest.WriteSecret(secretOf(dir), url); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	const listing = "GET /ledgers/ signed"
	expectTrial(t, at(serveOnly(t, new(archivetest.Store).ServeHTTP, listing)), "<nil>", "archive")
	expectTrial(t, at(serveOnly(t, http.NotFound, listing)), "^spec.ledger.archive: listing", "archive")
	expectTrial(t, at(nobodyListens), "<nil>")

	for url, want := range map[string]string{
		serveOnly(t, http.NotFound, "OPTIONS /ledgers/prod"): "<nil>", nobodyListens: "could not be reached",
	} {
		t.Setenv(credential.EnvRoleURL, url+"/ledgers")
		dir := at(url)
		for _, key := range []string{credential.AccessKeyID, credential.SecretAccessKey} {
			if err := os.Remove(filepath.Join(secretOf(dir), key)); err != nil {
				t.Fatal(err)
			}
		}
		expectTrial(t, dir, want, "archive")
	}
}

func TestTrialSkipsWhatTheSpecLacks(t *testing.T) {
	expectTrial(t, folder(t), "<nil>", "program", "url", "candles", "archive", "notifications", "of a later version")
}

func TestTrialWaitsForALateNetworkButNotForever(t *testing.T) {
	for upAfter, want := range map[time.Duration]string{
		0: "0s <nil>", 12 * time.Second: "12s <nil>", 13 * time.Second: "12s down\ndown",
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			attempt := func(context.Context) (bool, error) {
				if time.Since(begun) < upAfter {
					return true, errors.New("down")
				}
				return false, nil
			}
			err := tryAll(t.Context(), []trialAttempt{attempt, attempt}, 12*time.Second)
			if got := fmt.Sprint(time.Since(begun), err); got != want {
				t.Errorf("up after %v: want %q, got %q", upAfter, want, got)
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		hangs := func(ctx context.Context) (bool, error) {
			<-ctx.Done()
			return true, ctx.Err()
		}
		if err := tryAll(t.Context(), []trialAttempt{hangs}, 0); err == nil || time.Since(begun) != 80*time.Second {
			t.Errorf("want a failure after 80s, got %v after %v", err, time.Since(begun))
		}
	})
}

func setupWithPod(t *testing.T, address string) *Setup {
	return &Setup{Config: configtest.New(t, config.Machine{Admitted: true, StrategyAddress: address},
		configtest.Simulated, "strategy: {program: {image: python}, history: 300}")}
}

// tryAsPod serves a Python script as its pod would, and returns the result of its trial.
func tryAsPod(t *testing.T, script string) error {
	t.Helper()
	address := port.Free(t)
	host, number, _ := net.SplitHostPort(address)
	cmd := exec.CommandContext(t.Context(), tier.Program(t, "python3"), "-B", "-c", script)
	cmd.Env = append(os.Environ(), "HOST="+host, "PORT="+number, "PYTHONPATH=../strategy/python")
	cmd.Stderr = t.Output()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test kills it.
	waitFor(t, "a strategy that listens", func() bool {
		connection, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		return err == nil && connection.Close() == nil
	})
	return setupWithPod(t, address).Trial(t.Context(), TrialChecks{Parts: []string{"program"}})
}

func TestTrialOfABrokenScriptNamesItsError(t *testing.T) {
	expectMatch(t, tryAsPod(t, `import taud; taud.run(lambda candles: candles["clsoe"])`),
		`KeyError\('clsoe'\).*kubectl logs test-strategy-trial.*made up`)
}

func TestTrialReachesTheCodeBehindAWarmUp(t *testing.T) {
	const script = `import taud
taud.run(lambda c: c["clsoe"] if len(c["close"]) >= 400 else ["keep"] * len(c["close"]), window=400)`
	expectMatch(t, tryAsPod(t, script), `KeyError\('clsoe'\)`)
}

func TestTrialFailsAScriptThatIsTooSlowForSampledBars(t *testing.T) {
	const script = `import taud, time
delays = [30, 0]
taud.run(lambda c: time.sleep(delays.pop()) or ["keep"] * len(c["close"]))`
	expectMatch(t, tryAsPod(t, script), `failed a test call: .*(in time|within)`)
}

func TestTrialRepeatsOnlyATestCallThatDidNotArrive(t *testing.T) {
	for url, want := range map[string]bool{nobodyListens: true, serveOnly(t, http.NotFound, "POST /"): false} {
		again, err := setupWithPod(t, strings.TrimPrefix(url, "http://")).tryPod(t.Context())
		if again != want || err == nil {
			t.Errorf("%s: want a failure with again=%t, got %v with %t", url, want, err, again)
		}
	}
}

// ourScripts returns each script that the pattern captures in the files that match glob, by a name.
func ourScripts(t *testing.T, glob, pattern string) map[string]string {
	scripts := map[string]string{}
	paths, _ := filepath.Glob("../../../" + glob) // A malformed glob finds no script.
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for i, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			scripts[fmt.Sprint(strings.TrimPrefix(path, "../../../"), "#", i)] = match[1]
		}
	}
	if len(scripts) == 0 {
		t.Fatalf("want a script in %s, got none", glob)
	}
	return scripts
}

func TestOurStrategiesPassTheTestCallLong(t *testing.T) {
	tier.Long(t)
	const usesHelper = `(?s)(.*\ntaud\.run\(.*)`
	for glob, pattern := range map[string]string{
		"config/samples/strategies/*.py":   usesHelper, // taud init writes one of these
		"hack/demo/*.py":                   usesHelper,
		"controllers/test/e2e/*/*.py":      usesHelper,
		"controllers/test/e2e/holder.yaml": `(?s)- \|\n(.*)`,
		"docs/*/*.md":                      "(?s)```python title=\\S+\n(.*?)```",
	} {
		for name, script := range ourScripts(t, glob, pattern) {
			t.Run(name, func(t *testing.T) {
				if strings.Contains(script, "sys.stdin") { // It can't run in a pod.
					expectMatch(t, setupWithScript(t, script).TryProgram(t.Context()), "^<nil>$")
					return
				}
				if script[0] == ' ' { // It is indented, as part of a manifest.
					script = "if True:\n" + script
				}
				expectMatch(t, tryAsPod(t, script), "^<nil>$")
			})
		}
	}
}
