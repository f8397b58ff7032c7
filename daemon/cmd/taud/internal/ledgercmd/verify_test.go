package ledgercmd

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestVerifyExplainsUnsignedRecordsOnlyIfThereAreSome(t *testing.T) {
	for unsigned, want := range map[uint64]bool{0: false, 864: true} {
		r := ledger.VerifyResult{Unsigned: unsigned}
		r.Head.Size = 865
		var out strings.Builder
		err := printVerified(&out, r, false)
		if got := strings.Contains(out.String(), "--checkpoint"); err != nil || got != want {
			t.Errorf("%d unsigned: want advice %t, got %v and\n%s", unsigned, want, err, &out)
		}
	}
}
