package ledgercmd

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestCheckpointFlagReadsStandardInput(t *testing.T) {
	heads, err := readHeads("-", strings.NewReader("size: 7\nroot: "+ledger.Hash{1}.String()))
	if err != nil || len(heads) != 1 || heads[0].Root != (ledger.Hash{1}) {
		t.Errorf("want one head with the root 0100…, got %+v, %v", heads, err)
	}
}
