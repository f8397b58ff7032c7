package uniswapv2

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// provider is a node at block 100. It refuses batches, and log queries of more than 10 blocks.
type provider struct {
	// rangeStatus and rangeBody are its response to such a query.
	rangeStatus int
	rangeBody   string
	// broken is a part of the requests that it rejects.
	broken string
}

func (p provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	var call struct {
		Method string
		Params []json.RawMessage
	}
	if json.Unmarshal(body, &call) != nil {
		w.WriteHeader(http.StatusRequestEntityTooLarge)
		return
	}
	if p.broken != "" && strings.Contains(string(body), p.broken) {
		_, _ = io.WriteString(w, `{"id":1,"error":{"code":-32601,"message":"not in your plan"}}`)
		return
	}
	result := `"0x1"`
	switch call.Method {
	case "eth_getBlockByNumber":
		result = `{"number":"0x64","timestamp":"0x0","baseFeePerGas":"0x1"}`
	case "eth_getTransactionReceipt", "eth_getTransactionByHash":
		result = "null"
	case "eth_call":
		result = fmt.Sprintf(`"0x%064x%064x%064x"`, 1<<60, 1<<30, 0)
	case "eth_getLogs":
		var query struct{ FromBlock, ToBlock hexutil.Uint64 }
		if json.Unmarshal(call.Params[0], &query) != nil || query.ToBlock-query.FromBlock >= 10 {
			w.WriteHeader(p.rangeStatus)
			_, _ = io.WriteString(w, p.rangeBody)
			return
		}
		result = "[]"
	}
	_, _ = fmt.Fprintf(w, `{"id":1,"result":%s}`, result)
}

func TestEveryReadOfAnExitIsTried(t *testing.T) {
	const tooLong = `{"id":1,"error":{"code":-32600,"message":"at most 10 blocks"}}`
	for name, c := range map[string]struct {
		node provider
		want string // of the error; empty for none
	}{
		"a range error with status 200": {provider{200, tooLong, ""}, ""},
		"a range error with status 400": {provider{400, tooLong, ""}, ""},
		"status 403 without an error":   {provider{403, "", ""}, ""},
		"a rate limit":                  {provider{429, "", ""}, "eth_getLogs"},
		"no logs":                       {provider{200, tooLong, "eth_getLogs"}, "eth_getLogs"},
		"no receipts": {provider{200, tooLong, "eth_getTransactionReceipt"},
			"eth_getTransactionReceipt"},
		"no transactions": {provider{200, tooLong, "eth_getTransactionByHash"},
			"eth_getTransactionByHash"},
		"no estimates":                {provider{200, tooLong, "eth_estimateGas"}, "eth_estimateGas"},
		"no pending nonce":            {provider{200, tooLong, "pending"}, "eth_getTransactionCount"},
		"no state of the final block": {provider{200, tooLong, `"0x62"]`}, "eth_getTransactionCount"},
		"no reserves":                 {provider{200, tooLong, hexutil.Encode(evm.GetReserves.Pack())}, "reserves"},
	} {
		t.Run(name, func(t *testing.T) {
			node := httptest.NewServer(c.node)
			t.Cleanup(node.Close)
			client, err := evm.Dial(node.URL, "")
			if err != nil {
				t.Fatal(err)
			}
			m := testMarket(18, 6)
			v := &Venue{
				config: Config{Confirmations: 3, Now: func() time.Time { return time.Unix(0, 0) }},
				market: *m,
				client: client,
				pair:   &common.Address{5},
			}
			err = v.TryExitReads(t.Context(), *order(m, core.Buy, "1", "2000"))
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("expected an error with %q, or none without, found %v", c.want, err)
			}
		})
	}
}

func TestInspectReportsABuyThatTheKeysOwnerWouldDeny(t *testing.T) {
	dir := t.TempDir()
	m := testMarket(18, 6)
	for name, text := range map[string]string{
		credential.AllowedMarkets: m.base.Hex() + "/" + m.quote.Hex(),
		credential.MaxOrder:       "3000 " + m.quote.Hex(),
		credential.MaxDailyBuys:   "3500 " + m.quote.Hex(),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	node := httptest.NewServer(provider{})
	t.Cleanup(node.Close)
	client, err := evm.Dial(node.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	v := &Venue{
		config: Config{KeyFile: credential.File(filepath.Join(dir, "key")), FeeBpsBuy: 30},
		market: *m,
		client: client,
		pair:   &common.Address{5},
		booked: func() core.ChainState { return core.ChainState{} },
	}
	v.market.chainID = common.Big1
	v.config.Now = func() time.Time { return time.Unix(0, 0) }
	for qty, want := range map[string]string{
		"1.49": "<nil>",
		"1.5":  "in max-order", // only with the fee
	} {
		got := v.Inspect(t.Context(), *order(m, core.Buy, qty, "2000")).Denial
		if !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("%s at 2000: want the denial %q, got %v", qty, want, got)
		}
	}

	if got := v.Inspect(t.Context(), *order(m, core.Buy, "1", "2000")).OpenOrders; !got.Known {
		t.Errorf("want no open order in a wallet without a waiting transaction, got %+v", got)
	}

	// This node's token accepts any call, as Ethereum's WETH does.
	v.market.burnTo = nil
	if got := v.Inspect(t.Context(), *order(m, core.Buy, "1", "2000")).Chain.Burn.Value; got != "the token ignores it" {
		t.Errorf("want a burn that has no effect to fail, got %q", got)
	}
}
