package agent

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// The credentials of the runs below. Each has bytes of which forms differ: + and / in base64,
// letters in hex.
const (
	apiKey    = "kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd"
	apiSecret = "c2VjcmV0LXBsdXMr+/f39vb29vb29vYvc2xhc2gvYW5kLW1vcmUtYnl0ZXMtc28tdGhhdC1pdC1pcy1sb25nLWVub3VnaA=="
	accountPK = "4646464646464646464646464646464646464646464646464646464646abcdef"
	nodeToken = "s3cr3t-token-of-the-nodes-provider"
	pythToken = "pyth~token?with/marks+9f3c"
)

// formsOf are the forms in which a credential must not show.
func formsOf(secret string) map[string]string {
	forms := map[string]string{}
	add := func(what string, b []byte) {
		forms[what] = string(b)
		forms[what+" in hex"] = hex.EncodeToString(b)
		forms[what+" in capital hex"] = strings.ToUpper(hex.EncodeToString(b))
		forms[what+" in base64"] = base64.RawStdEncoding.EncodeToString(b)
		forms[what+" in base64 of URLs"] = base64.RawURLEncoding.EncodeToString(b)
		forms[what+" in a query"] = url.QueryEscape(string(b))
		forms[what+" in a path"] = url.PathEscape(string(b))
	}
	add("the text", []byte(secret))
	if b, err := hex.DecodeString(secret); err == nil {
		add("its bytes of hex", b)
	}
	if b, err := base64.StdEncoding.DecodeString(secret); err == nil {
		add("its bytes of base64", b)
	}
	return forms
}

// gossip is what an indiscreet counterpart answers: every form of every credential.
func gossip(secrets []string) (all []string) {
	for _, s := range secrets {
		for _, form := range formsOf(s) {
			all = append(all, form)
		}
	}
	return all
}

// shown is everything that a run showed to anybody.
type shown struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *shown) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *shown) count(text string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.text.String(), text)
}

func (s *shown) holdsNone(t *testing.T, secrets []string) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.text.Len() < 1000 {
		t.Fatalf("the run shows so little that the test shows nothing: %s", &s.text)
	}
	for _, secret := range secrets {
		for what, form := range formsOf(secret) {
			if i := bytes.Index(s.text.Bytes(), []byte(form)); i >= 0 {
				t.Errorf("%s of a credential is shown: %q",
					what, s.text.Bytes()[max(0, i-200):min(s.text.Len(), i+len(form)+20)])
			}
		}
	}
}

// put writes a file, such as a credential, and creates its folder.
func put(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(dir, 0o700),
		os.WriteFile(filepath.Join(dir, name), []byte(text+"\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// showAll runs a daemon in a pod for so many ticks, without waiting for their beat, and collects
// all that it shows.
func showAll(t *testing.T, dir string, ticks int) *shown {
	t.Helper()
	return showAllOn(t, Host{}, dir, ticks)
}

// silence returns a host, and what a fake calls to let that host's request time out at once.
func silence(t *testing.T) (_ Host, neverRespond func()) {
	var deadlines agenttest.Deadlines
	clock := loop.SystemClock()
	clock.Within = deadlines.Within
	return Host{Clock: &clock}, func() {
		deadlines.Expire()
		<-t.Context().Done()
	}
}

func showAllOn(t *testing.T, host Host, dir string, ticks int) *shown {
	t.Helper()
	out := &shown{}
	s, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	api := newLease(map[string]string{v1alpha1.AnnotationReport: `{"version":1}`})
	d := alone(&daemon{
		Setup:    s,
		load:     loader(dir),
		logQueue: logging.NewQueue(io.Discard),
		bootID:   "boot",
		platform: inPod{"pod", api},
		host:     host,
	})
	d.level.own.Set(slog.LevelDebug)
	d.log = logging.New(out, &d.level)
	if err := listenOnAnyPort(t, d); err != nil {
		t.Fatal(err)
	}
	look := func() {
		for _, path := range []string{"statusz", "metrics", "readyz", ""} {
			r, err := http.Get("http://" + d.server.Addr().String() + "/" + path)
			if err != nil {
				t.Fatal(err)
			}
			_, err = io.Copy(out, r.Body)
			if err = errors.Join(err, r.Body.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	l, err := d.start(ctx)
	if err == nil {
		// The ticks must not depend on when a Tau binary starts.
		for d.Specs.Away() && out.count("the Tau binary is ready") == 0 && ctx.Err() == nil {
			time.Sleep(10 * time.Millisecond)
		}
		err = l.Drive(ctx, func() bool {
			look()
			ticks--
			return ticks >= 0
		}, func() string { return "end" })
	}
	if err != nil { // a halted daemon stays until it is told to go
		fmt.Fprintln(out, err)
		gone, stop := context.WithCancel(ctx)
		ended := make(chan error)
		go func() { ended <- d.end(gone, l, err) }()
		for api.report(t).Phase != v1alpha1.PhaseHalted {
			time.Sleep(10 * time.Millisecond)
		}
		look()
		stop()
		err = <-ended
	} else {
		err = d.end(ctx, l, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	report, err := json.Marshal(api.report(t))
	if err != nil {
		t.Fatal(err)
	}
	_, _ = out.Write(report)
	err = filepath.WalkDir(filepath.Join(dir, "data"), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		_, _ = out.Write(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// prices serves a constant price, and returns its URL.
func prices(t *testing.T) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"p":"2000"}`)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// TestNoCredentialOfKrakenIsShown, in success and in failure, by whomever.
func TestNoCredentialOfKrakenIsShown(t *testing.T) {
	secrets := []string{apiKey, apiSecret, pythToken}
	text := strings.Join(gossip(secrets), " ")
	inJSON, err := json.Marshal(map[string]any{"error": []string{"EGeneral:" + text}, "result": text})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		key    string
		ticks  int
		fault  krakentest.Fault
		expect string // what shows that it came to that
	}{
		"success":   {apiKey, 8, krakentest.Fault{Method: "None"}, `"result":"filled"`},
		"a bad key": {"x" + apiKey, 1, krakentest.Fault{Method: "None"}, "EAPI:Invalid key"},
		"refused": {apiKey, 5, krakentest.Fault{Method: "AddOrder", Times: -1, Unexecuted: true,
			Errors: []string{"EOrder:Insufficient funds of " + apiKey}}, `"result":"cancelled"`},
		"no clear refusal": {apiKey, 5, krakentest.Fault{Method: "AddOrder", Times: -1, Unexecuted: true,
			Errors: append([]string{"EOrder:Insufficient funds"}, gossip(secrets)...)}, `"result":"ambiguous"`},
		"refused, longer": {apiKey, 5, krakentest.Fault{
			Method:     "AddOrder",
			Times:      -1,
			Unexecuted: true,
			Errors:     []string{"EOrder:" + text},
		},
			`"side":"buy"`},
		"a strange answer": {apiKey, 5, krakentest.Fault{Method: "AddOrder", Times: -1, Body: string(inJSON)},
			`"result":"`},
		"no JSON": {apiKey, 5, krakentest.Fault{Method: "BalanceEx", Times: -1, Body: text},
			`"quote":"0","err":"`},
		"a cut":             {apiKey, 5, krakentest.Fault{Method: "AddOrder", Times: -1, Cut: true}, `"result":"`},
		"no answer in time": {apiKey, 4, krakentest.Fault{Method: "AddOrder", Times: -1}, `"result":"ambiguous"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			price := fixed.MustParse
			exchange := krakentest.New(krakentest.Options{
				Key:          apiKey,
				Secret:       apiSecret,
				Pair:         "XETHZUSD",
				Base:         "XETH",
				Quote:        "ZUSD",
				LotDecimals:  8,
				PairDecimals: 2,
				FeeBps:       26,
				Balances:     map[string]fixed.Value{"XETH": 0, "ZUSD": price("100000")},
			})
			exchange.SetBook([]krakentest.Level{{Price: price("1999"), Qty: price("50")}},
				[]krakentest.Level{{Price: price("2001"), Qty: price("50")}})
			host, neverRespond := silence(t)
			if name == "no answer in time" {
				c.fault.Before = neverRespond
			}
			exchange.Fail(c.fault)
			server := httptest.NewServer(exchange)
			t.Cleanup(server.Close)
			hermes := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				http.Error(w, r.Header.Get("Authorization")+text, http.StatusUnauthorized)
			}))
			t.Cleanup(hermes.Close)
			dir := folder(t, configtest.Eager, fmt.Sprintf(`tick: {interval: 5s, deadline: 3s}
oracle:
  minQuorum: 1
  sources:
  - {name: feed, http: {url: %q, price: $.p}}
  - {name: hermes, pyth: {url: %q, feed: "%064d", secretRef: {name: secret}}}
`+krakenVenue, prices(t), hermes.URL, 1, server.URL))
			put(t, secretOf(dir), credential.APIKey, c.key)
			put(t, secretOf(dir), credential.PrivateKey, apiSecret)
			put(t, secretOf(dir), credential.Token, pythToken)
			put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
			out := showAllOn(t, host, dir, c.ticks)
			out.holdsNone(t, append(secrets, c.key))
			if !strings.Contains(out.text.String(), c.expect) {
				t.Errorf("expected %s to show, found %.2000s", c.expect, out.text.String())
			}
		})
	}
}

// chain is a node that knows a pair and the account's balances, and answers everything else, orders
// above all, with what it must not repeat.
func chain(t *testing.T, gossip, silent string, neverRespond func()) string {
	t.Helper()
	word := func(n *big.Int) string { return fmt.Sprintf("0x%064x", n) }
	selector := func(signature string, outputs ...string) string {
		return "0x" + hex.EncodeToString(evm.NewMethod(signature, outputs...).Pack()[:4])
	}
	wei := new(big.Int).Exp(big.NewInt(10), big.NewInt(18), nil)
	reads := map[string]string{
		selector("factory()", "address"): word(big.NewInt(0x40)), selector("WETH()", "address"): word(big.NewInt(0x20)),
		"0x" + hex.EncodeToString(crypto.Keccak256([]byte("getPair(address,address)"))[:4]): word(big.NewInt(0x50)),
		"0x" + hex.EncodeToString(crypto.Keccak256([]byte("decimals()"))[:4]):               word(big.NewInt(18)),
		"0x" + hex.EncodeToString(crypto.Keccak256([]byte("balanceOf(address)"))[:4]): word(new(big.Int).
			Mul(wei, big.NewInt(100_000))),
		"0x" + hex.EncodeToString(crypto.Keccak256([]byte("allowance(address,address)"))[:4]): word(new(big.Int).
			Lsh(wei, 128)),
	}
	answer := func(method string, params []any) any {
		switch method {
		case "eth_chainId":
			return "0x1"
		case "eth_getBlockByNumber":
			return map[string]any{
				"number":        "0x64",
				"hash":          common.Hash{},
				"timestamp":     fmt.Sprintf("0x%x", time.Now().Unix()),
				"baseFeePerGas": "0x1",
			}
		case "eth_getTransactionCount":
			return "0x7"
		case "eth_getBalance":
			return fmt.Sprintf("0x%x", wei)
		case "eth_maxPriorityFeePerGas":
			return "0x1"
		case "eth_call":
			if call, ok := params[0].(map[string]any); ok {
				if input, ok := call["input"].(string); ok && reads[input[:10]] != "" {
					return reads[input[:10]]
				}
			}
		}
		return nil
	}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		type request struct {
			ID     json.RawMessage `json:"id"`
			Method string          `json:"method"`
			Params []any           `json:"params"`
		}
		var batch []request
		single := json.Unmarshal(body, &batch) != nil
		if single {
			batch = make([]request, 1)
			if err := json.Unmarshal(body, &batch[0]); err != nil {
				http.Error(w, gossip, http.StatusBadRequest)
				return
			}
		}
		var answers []any
		for _, q := range batch {
			if q.Method == silent {
				neverRespond()
			}
			a := map[string]any{"jsonrpc": "2.0", "id": q.ID}
			if result := answer(q.Method, q.Params); result != nil {
				a["result"] = result
			} else {
				a["error"] = map[string]any{
					"code":    -32000,
					"message": "insufficient funds of " + r.URL.Path + " " + gossip,
				}
			}
			answers = append(answers, a)
		}
		w.Header().Set("Content-Type", "application/json")
		if single {
			_ = json.NewEncoder(w).Encode(answers[0])
			return
		}
		_ = json.NewEncoder(w).Encode(answers)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// TestNoCredentialOfAChainsAccountIsShown: of the account's key, the keystore's password and the
// node's URL.
func TestNoCredentialOfAChainsAccountIsShown(t *testing.T) {
	key, err := crypto.HexToECDSA(accountPK)
	if err != nil {
		t.Fatal(err)
	}
	secrets := []string{accountPK, nodeToken}
	for name, c := range map[string]struct {
		key, silent string
		expect      string
	}{
		"balances, and every order refused": {accountPK, "", `"resend_token":"`},
		"no answer in time":                 {accountPK, "eth_getBlockByNumber", `"quote":"0","err":"`},
		"a bad key": {strings.Replace(accountPK, "46", "56", 1), "",
			"expected the key of account"},
		"no key at all": {accountPK + "zz", "", "expected a private key of 64 hex digits"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			secrets := append(secrets[:len(secrets):len(secrets)], c.key)
			host, neverRespond := silence(t)
			node := chain(t, strings.Join(gossip(secrets), " "), c.silent, neverRespond)
			dir := folder(t, configtest.Eager, configtest.Live, fmt.Sprintf(`
tick: {interval: 5s, deadline: 3s}
oracle:
  minQuorum: 1
  sources:
  - {name: feed, http: {url: %q, price: $.p}}
  - {name: link, chainlink: {feed: "0x%040x", chainID: 1, secretRef: {name: secret}, rpcURL: $(node)}}
economics: {gasUnitCost: "0.01"}
venue:
  uniswapV2:
    secretRef: {name: secret}
    rpcURL: $(node)
    chainID: 1
    router: "0x0000000000000000000000000000000000000010"
    base: "0x0000000000000000000000000000000000000020"
    quote: "0x0000000000000000000000000000000000000030"
    account: %q
    nativePrice: "0.000002"
`, prices(t), 0x77, crypto.PubkeyToAddress(key.PublicKey).Hex()))
			put(t, secretOf(dir), "node", node+"/v3/"+nodeToken)
			put(t, secretOf(dir), "key", c.key)
			put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
			put(t, secretOf(dir), credential.AllowedChain, "1")
			put(t, secretOf(dir), credential.AllowedRouter, "0x0000000000000000000000000000000000000010")
			put(t, secretOf(dir), credential.TokenDecimals, "18 0x0000000000000000000000000000000000000030")
			put(t, secretOf(dir), credential.MaxOrder, "1000000 0x0000000000000000000000000000000000000030")
			put(t, secretOf(dir), credential.AllowedMarkets,
				"0x0000000000000000000000000000000000000020/0x0000000000000000000000000000000000000030")
			out := showAllOn(t, host, dir, 5)
			out.holdsNone(t, secrets)
			if !strings.Contains(out.text.String(), c.expect) {
				t.Errorf("expected %s to show, found %.3000s", c.expect, out.text.String())
			}
		})
	}
}

// TestStrategyLearnsNothingFromItsOwnText: a strategy chooses its reason and can read it back, so
// what is shown must be the same whether or not the reason contains a part of a key.
func TestStrategyLearnsNothingFromItsOwnText(t *testing.T) {
	guess := "guess " + nodeToken[:20] + " " + hex.EncodeToString([]byte(nodeToken[:6]))
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&request)
		fmt.Fprintf(w, `{"tick":%d,"want":"keep","why":%q}`, request.Tick, guess)
	}))
	defer service.Close()
	for _, key := range []string{nodeToken, pythToken} {
		dir := folder(t, fmt.Sprintf(`tick: {interval: 5s, deadline: 5s}
strategy: {http: {url: %q}}
oracle: {sources: [{name: feed, http: {url: "%s/$(token)", price: $.p, secretRef: {name: secret}}}]}
`, service.URL, prices(t)))
		put(t, secretOf(dir), credential.Token, key)
		put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
		text := showAll(t, dir, 3).text.String()
		all := strings.Count(text, "guess ")
		whole := strings.Count(text, guess)
		if all == 0 || whole != all {
			t.Errorf("key %s: want the reason shown unchanged in all %d places, got it in %d", key, all, whole)
		}
	}
}
