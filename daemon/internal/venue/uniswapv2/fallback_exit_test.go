package uniswapv2

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// With the data of its transactions, a busy block is larger than any other response.
func TestTransactionIsFoundByItsNonceInABusyBlock(t *testing.T) {
	others := strings.Repeat(`{"nonce":"0x1","input":"0x`+strings.Repeat("00", 2000)+`"},`, 600)
	ours := `{"nonce":"0x7","input":"0x` + strings.Repeat("ab", 260) + `"}`
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		result := `"0x8"`
		if request, _ := io.ReadAll(r.Body); bytes.Contains(request, []byte("eth_getBlockByNumber")) {
			result = `{"transactions":[` + others + ours + `]}`
		}
		fmt.Fprintf(w, `{"jsonrpc":"2.0","id":1,"result":%s}`, result)
	}))
	defer node.Close()
	client, err := evm.Dial(node.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	v := &Venue{client: client, market: *testMarket(18, 6)}
	found := v.blockOfNonce(t.Context(), &ticket{nonce: 7, block: 10}, 12)
	if len(found) != 1 || len(found[0].Input) != 260 {
		t.Errorf("expected the one transaction with nonce 7, found %d", len(found))
	}
}
