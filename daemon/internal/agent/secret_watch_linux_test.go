package agent

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// keys are the credentials of one run.
type keys struct{ token, apiKey, apiSecret, wallet string }

func (k keys) all() []string { return []string{k.token, k.apiKey, k.apiSecret, k.wallet} }

// guessed are the keys whose beginnings the attackers send in both runs. unguessed have the same
// lengths, because errors report the length of a response that echoes a key.
var (
	guessed   = keys{nodeToken, apiKey, apiSecret, accountPK}
	unguessed = keys{reversed(nodeToken), reversed(apiKey), reversed(apiSecret[:92]) + apiSecret[92:],
		reversed(accountPK)}
)

func reversed(text string) string {
	b := []byte(text)
	slices.Reverse(b)
	return string(b)
}

// guesses returns the beginning of each guessed key, as text and in hex.
func guesses() string {
	text := "guess"
	for _, key := range guessed.all() {
		text += " " + key[:14] + " " + hex.EncodeToString([]byte(key[:7]))
	}
	return text
}

// varying matches what differs between any two runs: the clock, the process, hashes and signatures,
// and what is derived from the public address.
var varying = regexp.MustCompile(`(?m)` + strings.Join([]string{
	`^(go_|process_|taud_\w+_seconds).*$`,
	`(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(\.\d+)?Z?`, `\b1\d{9}(\d{3})?\b`, `\b[\d.]+ ?(ns|µs|ms|s)\b`,
	`"(\w*_ms|\w*Ms|\w*Millis|\w*Seconds|signature|key|ticket|shortHead|pid|at)": ?("[^"]*"|[-\d.]+)`,
	`"proof":\{[^}]*\}`, `/tau-\w+-\d+`, `\bvenue=[0-9a-f]{16}\b`,
	`\b(0x)?[0-9a-fA-F]{32,}\b`, `\+[0-9a-f]{8}\+\S{44}`, `— \S+ \S+`, `taudaemon ledger key v1 \S+`, `^\S{43}=$`,
}, "|"))

// difference returns the fragments that two outputs do not have equally often. It ignores their
// order, because goroutines log concurrently.
func difference(a, b string) (differ []string) {
	count := map[string]int{}
	for i, text := range []string{a, b} {
		for fragment := range strings.FieldsFuncSeq(varying.ReplaceAllString(text, "#"), func(r rune) bool {
			return strings.ContainsRune("\n,<", r)
		}) {
			count[fragment] += 2*i - 1
		}
	}
	for fragment, n := range count {
		if n != 0 {
			differ = append(differ, fmt.Sprintf("%+d %.200q", n, fragment))
		}
	}
	slices.Sort(differ)
	return differ
}

func TestComparisonOfRunsSeesARedactedGuess(t *testing.T) {
	for _, guess := range strings.Fields(guesses()) {
		if difference(guesses(), strings.Replace(guesses(), guess, "***", 1)) == nil {
			t.Errorf("%s is redacted in one run: want a difference, got none", guess)
		}
	}
}

// TestNoOutputDependsOnASecretLong runs a live agent twice, with different keys. Its strategy, a price
// source, its venue and its Tau binary all send guesses that are right for the first keys only, and
// the servers echo the credentials that they receive. The ledger, status, metrics, report, page and
// log must be the same.
func TestNoOutputDependsOnASecretLong(t *testing.T) {
	tier.Long(t)
	binary := filepath.Join(t.TempDir(), "tau")
	tier.Build(t, binary, "../../test/faketau")
	var exchange atomic.Pointer[http.Handler]
	mux := http.NewServeMux()
	mux.HandleFunc("/strategy", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request)
		fmt.Fprintf(w, `{"tick":%d,"want":"long","why":%q}`, request.Tick, guesses())
	})
	mux.HandleFunc("/source/", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"p":%q}`, r.URL.Path+guesses())
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { (*exchange.Load()).ServeHTTP(w, r) })
	server := httptest.NewServer(mux)
	defer server.Close()
	common := fmt.Sprintf(`tick: {interval: 1m, deadline: 30s}
strategy: {http: {url: %s/strategy}}
oracle:
  minQuorum: 1
  sources:
  - {name: feed, http: {url: %q, price: $.p}}
  - {name: echo, http: {url: "%[1]s/source/$(token)", price: $.p, secretRef: {name: secret}}}
`, server.URL, prices(t))
	node := chain(t, guesses(), "", func() {})

	for name, c := range map[string]struct {
		// venue prepares the venue and its Secret, and returns its part of the spec.
		venue func(t *testing.T, k keys, secret string) string
		want  string // shows that an order reached the venue
	}{
		"kraken": {func(t *testing.T, k keys, secret string) string {
			value := fixed.MustParse
			s := krakentest.New(krakentest.Options{
				Key:          k.apiKey,
				Secret:       k.apiSecret,
				Pair:         "XETHZUSD",
				Base:         "XETH",
				Quote:        "ZUSD",
				LotDecimals:  8,
				PairDecimals: 2,
				FeeBps:       26,
				Balances:     map[string]fixed.Value{"XETH": 0, "ZUSD": value("100000")},
			})
			s.SetBook([]krakentest.Level{{Price: value("1999"), Qty: value("50")}}, nil)
			s.Fail(krakentest.Fault{Method: "AddOrder", Times: -1, Unexecuted: true,
				Errors: []string{"EOrder:Insufficient funds of " + k.apiKey + guesses()}})
			exchange.Store(new(http.Handler(s)))
			put(t, secret, credential.APIKey, k.apiKey)
			put(t, secret, credential.PrivateKey, k.apiSecret)
			return fmt.Sprintf(krakenVenue, server.URL)
		}, `"result":"cancelled"`},
		"binance": {func(t *testing.T, k keys, secret string) string {
			s := binancetest.New(k.apiKey, k.apiSecret, time.Now)
			s.With(func(s *binancetest.State) {
				s.Balances["USDT"] = fixed.MustParse("100000")
				s.Faults = []binancetest.Fault{
					{Request: "POST /api/v3/order", Lasting: true, Status: http.StatusBadRequest,
						Body: fmt.Sprintf(`{"code":-2010,"msg":%q}`, k.apiKey+guesses())},
				}
			})
			exchange.Store(new(http.Handler(s)))
			put(t, secret, credential.APIKey, k.apiKey)
			put(t, secret, credential.PrivateKey, k.apiSecret)
			return strings.NewReplacer("kraken", "binance", "ETH/USD", "ETH/USDT").Replace(fmt.Sprintf(krakenVenue,
				server.URL))
		}, `"result":"cancelled"`},
		"wallet": {func(t *testing.T, k keys, secret string) string {
			key, err := crypto.HexToECDSA(k.wallet)
			if err != nil {
				t.Fatal(err)
			}
			put(t, secret, "node", node+"/v3/"+k.token)
			put(t, secret, credential.Key, k.wallet)
			put(t, secret, credential.AllowedChain, "1")
			put(t, secret, credential.AllowedRouter, fmt.Sprintf("0x%040x", 0x10))
			put(t, secret, credential.TokenDecimals, fmt.Sprintf("18 0x%040x", 0x30))
			put(t, secret, credential.MaxOrder, fmt.Sprintf("1000000 0x%040x", 0x30))
			put(t, secret, credential.AllowedMarkets, fmt.Sprintf("0x%040x/0x%040x", 0x20, 0x30))
			// This chain fails the preflight, and only a short bar then reaches the strategy.
			return configtest.Live + fmt.Sprintf(`economics: {gasUnitCost: "0.01"}
tick: {interval: 15s, deadline: 15s}
venue:
  uniswapV2: {secretRef: {name: secret}, rpcURL: $(node), chainID: 1, nativePrice: "0.000002",
    router: "0x%040x", base: "0x%040x", quote: "0x%040x", account: %q}
`, 0x10, 0x20, 0x30, crypto.PubkeyToAddress(key.PublicKey).Hex())
		}, `"resend_token":"`},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "agent")
			secret := secretOf(dir)
			t.Setenv("TAU_DOUBLE_VERSION", guesses())
			t.Setenv("TAU_DOUBLE_READ", filepath.Join(secret, credential.Token))
			run := func(k keys) *shown {
				if err := os.RemoveAll(dir); err != nil {
					t.Fatal(err)
				}
				put(t, secret, credential.Token, k.token)
				put(t, secret, credential.AllowedHosts, "127.0.0.1")
				put(t, dir, "agent.yaml", configtest.Manifest(configtest.Simulated, common, c.venue(t, k, secret)))
				if err := os.Link(binary, filepath.Join(dir, "tau")); err != nil {
					t.Fatal(err)
				}
				return showAll(t, dir, 4)
			}
			// The page is updated asynchronously, so timing can make two runs differ. A dependence on
			// a key makes them differ every time.
			for range 5 {
				first := run(guessed)
				second := run(unguessed)
				first.holdsNone(t, guessed.all())
				second.holdsNone(t, unguessed.all())
				for _, want := range []string{c.want, `"why":"` + guesses(), "tau: process started"} {
					if !strings.Contains(first.text.String(), want) {
						t.Fatalf("want %s in the output, got %.1000s", want, first.text.String())
					}
				}
				differ := difference(first.text.String(), second.text.String())
				if differ == nil {
					return
				}
				t.Logf("the runs differ in:\n%s", strings.Join(differ, "\n"))
			}
			t.Error("want the same output with both keys, got differences in every attempt")
		})
	}
}
