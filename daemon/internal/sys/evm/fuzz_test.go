package evm_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
)

// FuzzResponse checks that no response of a node causes a panic, or is quoted in an error. The node
// echoes the key of its URL in place of each ECHO.
func FuzzResponse(f *testing.F) {
	for _, seed := range []string{
		`[{"id":1,"result":"0x1"},{"id":2,"result":{"number":"0x1","timestamp":"0x2"}},{"id":3,"result":"0x` +
			strings.Repeat("f", 64) + `"}]`,
		`[{"id":1,"result":"ECHO"},{"id":2,"result":{"hash":"ECHO"}},{"id":3,"result":"0x00"}]`,
		`[{"id":3,"error":{"code":3,"message":"ECHO","data":"0x08c379a0` + strings.Repeat("f", 128) + `"}}]`,
		`[{"id":3,"error":{"data":"0x4e487b71"}},{"id":-1},{"id":4}]`, `[null,null,null]`, `{"id":1,"result":null}`,
		`[[[[ECHO`,
	} {
		f.Add([]byte(seed))
	}
	var response atomic.Pointer[[]byte]
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(bytes.ReplaceAll(*response.Load(), []byte("ECHO"), []byte(secret)))
	}))
	f.Cleanup(server.Close)
	client, err := evm.Dial(server.URL+"/v3/"+secret, "")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		response.Store(&body)
		var chain hexutil.Uint64
		var head *evm.Head
		read := evm.ContractCall(common.Address{}, evm.NewMethod("decimals()", "uint8"))
		calls := []*evm.Call{evm.ChainIDCall(&chain), evm.HeadCall(evm.Latest, &head), &read.Call}
		_ = client.Do(t.Context(), calls...) // each call has its error
		_, unread := read.Uint8()
		for _, err := range []error{calls[0].Err, calls[1].Err, unread} {
			if err == nil {
				continue
			}
			if text := err.Error() + evm.RevertReason(err); strings.Contains(text, secret) || len(text) > 300 {
				t.Errorf("want a short error without the key, got %q", text)
			}
		}
	})
}
