package evm_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// secret stands in the path of every URL here, as providers of nodes have it.
const secret = "s3cr3t-api-key"

// node responds to every request with the same text.
func node(t *testing.T, status int, text string) *evm.Client {
	t.Helper()
	return dial(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost || r.URL.Path != "/v3/"+secret {
			t.Errorf("expected a POST to the URL, found %s %s", r.Method, r.URL)
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_, _ = io.WriteString(w, text)
	})))
}

func dial(t *testing.T, s *httptest.Server) *evm.Client {
	t.Helper()
	t.Cleanup(s.Close)
	c, err := evm.Dial(s.URL+"/v3/"+secret, "")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func getChainID(t *testing.T, c *evm.Client, wait time.Duration) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	var chain hexutil.Uint64
	return c.Do(ctx, evm.ChainIDCall(&chain))
}

func TestErrorReportsWhetherTheNodeMayHaveActed(t *testing.T) {
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // or the server does not see that the client left
		<-r.Context().Done()
	}))
	closed := httptest.NewServer(nil)
	closed.URL = "http://127.0.0.1:1" // The port of a closed server could go to one of the next servers.
	cuts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := w.(http.Hijacker).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		_ = conn.Close()
	}))
	for _, c := range []struct {
		name   string
		client *evm.Client
		wait   time.Duration
		kind   evm.ErrorKind
		text   string
	}{
		{"nobody listens", dial(t, closed), time.Minute, evm.NotSent, "no connection: connection refused"},
		{"no time is left", node(t, 200, `[]`), 0, evm.NotSent, "the deadline had passed"},
		{"the node is silent", dial(t, silent), 50 * time.Millisecond, evm.NoResponse, "deadline exceeded"},
		{"the connection is cut", dial(t, cuts), time.Minute, evm.NoResponse, "the response was truncated"},
		{"the response is no JSON", node(t, 200, `<html>`), time.Minute, evm.NoResponse,
			"expected a JSON-RPC response to each call, found 6 malformed bytes"},
		{"the response is half", node(t, 200, `[{"jsonrpc":"2.0","id":1,"re`), time.Minute, evm.NoResponse,
			"expected a JSON-RPC response to each call"},
		{"the response is for another request", node(t, 200, `[{"jsonrpc":"2.0","id":77,"result":"0x1"}]`), time.Minute,
			evm.NoResponse, "the batch response omits this call"},
		{"the response has another form", node(t, 200, `[{"jsonrpc":"2.0","id":1,"result":[]}]`), time.Minute,
			evm.NoResponse, "expected a result of the method's type, found 2 malformed bytes"},
		{"the key is not accepted", node(t, 401, `{}`), time.Minute, evm.HTTPError,
			"expected HTTP status 200, found 401"},
		{"an error with status 400", node(t, 400, `{"id":1,"error":{"code":-32600,"message":"nope"}}`), time.Minute,
			evm.RPCError, "error -32600"},
		{"an error with status 401", node(t, 401, `{"id":1,"error":{"code":-32600,"message":"nope"}}`), time.Minute,
			evm.HTTPError, "found 401"},
		{"too many requests", node(t, 429, `{}`), time.Minute, evm.HTTPError, "found 429"},
		{"sent elsewhere", node(t, 307, ``), time.Minute, evm.HTTPError, "found 307"},
		{"a gateway gave up", node(t, 502, `{}`), time.Minute, evm.NoResponse, "found 502"},
		{"the node returns an error",
			node(t, 200, `[{"jsonrpc":"2.0","id":1,"error":{"code":-32000,"message":"nope"}}]`),
			time.Minute, evm.RPCError, "error -32000, with a message of 4 bytes"},
		{"the node repeats the key",
			node(t, 200, `[{"jsonrpc":"2.0","id":1,"error":{"code":-32000,"message":"no project `+secret+`"}}]`),
			time.Minute,
			evm.RPCError, "error -32000, with a message of 25 bytes"},
		{"a very long message", node(t, 200,
			`[{"jsonrpc":"2.0","id":1,"error":{"code":-32000,"message":"`+strings.Repeat("x", 5000)+`"}}]`),
			time.Minute,
			evm.RPCError, "error -32000, with a message of 5000 bytes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := getChainID(t, c.client, c.wait)
			if err == nil || evm.KindOf(err) != c.kind || !strings.Contains(err.Error(), c.text) {
				t.Fatalf("expected %s: %s, found %v", c.kind, c.text, err)
			}
			text := err.Error()
			if strings.Contains(text, secret) || strings.Contains(text, "127.0.0.1") || len(text) > 300 {
				t.Fatalf("expected a short error without the URL, found %s", text)
			}
		})
	}
}

func TestEndlessResponseIsAnError(t *testing.T) {
	c := dial(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `[{"jsonrpc":"2.0","id":1,"result":"`)
		for range 2*evm.MaxResponseBytes>>16 + 1 {
			if _, err := io.WriteString(w, strings.Repeat("0", 1<<16)); err != nil {
				return
			}
		}
	})))
	if err := getChainID(t, c, time.Minute); evm.KindOf(err) != evm.NoResponse {
		t.Fatalf("found %v", err)
	}
}

func TestBatchHasAnErrorForEachCall(t *testing.T) {
	c := node(t, 200,
		`[{"jsonrpc":"2.0","id":2,"result":null},{"jsonrpc":"2.0","id":1,"result":"0x539"},{"jsonrpc":"2.0","id":3,"error":{"code":3,"message":"execution reverted"}}]`)
	var chain hexutil.Uint64
	var head *evm.Head
	read := evm.ContractCall(common.Address{1}, evm.Decimals)
	chainCall := evm.ChainIDCall(&chain)
	headCall := evm.HeadCall(evm.Latest, &head)
	err := c.Do(context.Background(), chainCall, headCall, &read.Call)
	if chainCall.Err != nil || chain != 1337 || headCall.Err != nil || head != nil {
		t.Fatalf("found %v %d, %v %v", chainCall.Err, chain, headCall.Err, head)
	}
	if _, readErr := read.Uint8(); err == nil || evm.KindOf(readErr) != evm.RPCError ||
		!strings.Contains(err.Error(), "eth_call: rejected: error 3") ||
		evm.MatchMessage(readErr, "nothing", "execution reverted") != "execution reverted" {
		t.Fatalf("found %v, %v", err, readErr)
	}
}

func TestAddressWithoutAContractReturnsNoData(t *testing.T) {
	for text, want := range map[string]string{
		"0x":   "expected return data, found none: check that the address has such a contract on this chain",
		"0x12": "expected return data of its output types, found 1 malformed bytes",
		// No uint8.
		"0x00000000000000000000000000000000000000000000000000000000000001ff": "expected return data of " +
			"its output types",
	} {
		read := evm.ContractCall(common.Address{1}, evm.Decimals)
		if err := node(t, 200, fmt.Sprintf(`[{"jsonrpc":"2.0","id":1,"result":%q}]`, text)).Do(context.Background(),
			&read.Call); err != nil {
			t.Fatal(err)
		}
		if _, err := read.Uint8(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected %q, found %v", text, want, err)
		}
	}
}

func TestReasonOfARevertIsRead(t *testing.T) {
	const (
		errorString = "0x08c379a0" + "0000000000000000000000000000000000000000000000000000000000000020"
		zeros       = "000000000000000000000000000000000000000000000000000000000000"
		expired     = "556e69737761705632526f757465723a20455850495245440000000000000000"
		mySecret    = "6d79207365637265740000000000000000000000000000000000000000000000"
	)
	for data, want := range map[string]string{
		errorString + zeros + "0018" + expired:  "UniswapV2Router: EXPIRED",
		errorString + zeros + "0009" + mySecret: "a reason of 9 bytes that is none of Uniswap's",
		errorString + zeros + "00ff":            "", // the text is longer than the data
		"0x4e487b7100" + zeros + "11":           "the contract's own check failed (Panic 0x11)",
		"0x4e487b71ff" + zeros + "11":           "", // no panic code
	} {
		err := getChainID(t, node(t, 200,
			`[{"jsonrpc":"2.0","id":1,"error":{"code":3,"message":"execution reverted","data":"`+data+`"}}]`),
			time.Minute)
		if reason := evm.RevertReason(err); reason != want {
			t.Errorf("expected %q, found %q of %v", want, reason, err)
		}
	}
	reason := evm.RevertReason(getChainID(t,
		node(t, 200, `[{"jsonrpc":"2.0","id":1,"error":{"code":3,"message":"x","data":"0x1234"}}]`), time.Minute))
	if reason != "" {
		t.Fatalf("found %q", reason)
	}
}

func TestInvalidURLIsRejectedWithoutBeingShown(t *testing.T) {
	for _, bad := range []string{
		"", secret, "ws://node.test/" + secret, "http:///" + secret, "http://node.test/%zz" + secret, "file:///" +
			secret,
	} {
		if _, err := evm.Dial(bad, ""); err == nil || strings.Contains(err.Error(), secret) {
			t.Errorf("%s: found %v", bad, err)
		}
	}
}

func TestRequestIsNotSentTwice(t *testing.T) {
	// The second request finds the kept connection closed after it was written: Go's client repeats
	// what is safe to repeat, and a POST is not.
	requests := make(chan struct{}, 10)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				buffer := make([]byte, 1<<16)
				for first := true; ; first = false {
					if _, err := conn.Read(buffer); err != nil {
						return
					}
					requests <- struct{}{}
					if !first {
						return
					}
					const body = `[{"jsonrpc":"2.0","id":1,"result":"0x1"}]`
					_, _ = fmt.Fprintf(conn,
						"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s",
						len(body), body)
				}
			}()
		}
	}()
	c, err := evm.Dial("http://"+listener.Addr().String(), "")
	if err != nil {
		t.Fatal(err)
	}
	if err := getChainID(t, c, time.Minute); err != nil {
		t.Fatal(err)
	}
	if err := getChainID(t, c, time.Minute); evm.KindOf(err) != evm.NoResponse {
		t.Fatalf("found %v", err)
	}
	if n := len(requests); n != 2 {
		t.Fatalf("expected 2 requests, found %d", n)
	}
}

// TestNodesResponseTakesLittleMemory: a response of many small parts must not be decoded into
// something far larger. With go-ethereum's client, 8 MiB of them took more than 1 GB.
func TestNodesResponseTakesLittleMemory(t *testing.T) {
	flood := "[" + strings.Repeat("{},", (8<<20)/3) + "{}]"
	for name, response := range map[string]string{
		"8 MiB":              flood,
		"as long as is read": flood[:evm.MaxResponseBytes-2] + "{}]",
	} {
		t.Run(name, func(t *testing.T) {
			c := node(t, 200, response)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			err := getChainID(t, c, time.Minute)
			runtime.ReadMemStats(&after)
			if evm.KindOf(err) != evm.NoResponse {
				t.Errorf("expected no response, found %v", err)
			}
			if took := after.TotalAlloc - before.TotalAlloc; took > 16<<20 {
				t.Errorf("expected at most 16 MiB to be allocated, found %d MiB", took>>20)
			}
		})
	}
}

func TestNodeNeedsTLSUnlessOnLoopback(t *testing.T) {
	for address, good := range map[string]bool{
		"https://node.example/v3/key":   true,
		"http://127.0.0.1:8545":         true,
		"http://localhost:8545":         true,
		"http://[::1]:8545":             true,
		"http://node.example":           false,
		"http://10.0.0.1:8545":          false,
		"http://localhost.evil.example": false,
	} {
		if _, err := evm.Dial(address, ""); (err == nil) != good {
			t.Errorf("%s: expected it to be taken: %t, found %v", address, good, err)
		}
	}
}

func TestBatchThatIsTooLargeIsSplit(t *testing.T) {
	const refusal = `{"id":1,"error":{"code":31,"message":"Batch is over the limit"}}`
	for name, c := range map[string]struct {
		status   int
		body     string
		requests int64
		fails    bool
	}{
		"one error":           {200, refusal, 7, false},
		"a list of one error": {200, "[" + refusal + "]", 7, false},
		"with status 400":     {400, refusal, 7, false},
		"with status 500":     {500, "[" + refusal + "," + refusal + "]", 7, false},
		"only status 413":     {413, "", 7, false},
		"a rate limit":        {429, refusal, 1, true},
		"an outage":           {502, "", 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			client := dial(t, httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				var batch []struct{ ID, Params any }
				if err := json.NewDecoder(r.Body).Decode(&batch); err != nil || len(batch) > 3 {
					w.WriteHeader(c.status)
					_, _ = io.WriteString(w, c.body)
					return
				}
				var responses []any
				for _, call := range batch {
					responses = append(responses, map[string]any{"id": call.ID, "result": call.Params})
				}
				_ = json.NewEncoder(w).Encode(responses)
			})))
			var results [9][1]int
			var calls []*evm.Call
			for i := range results {
				calls = append(calls, &evm.Call{Method: "echo", Args: []any{i}, Result: &results[i]})
			}
			err := client.Do(t.Context(), calls...)
			if (err != nil) != c.fails || requests.Load() != c.requests {
				t.Fatalf("expected %d requests and failure %t, found %d and %v",
					c.requests, c.fails, requests.Load(), err)
			}
			if want := [9][1]int{{0}, {1}, {2}, {3}, {4}, {5}, {6}, {7}, {8}}; !c.fails && results != want {
				t.Errorf("expected %v, found %v", want, results)
			}
		})
	}
}
