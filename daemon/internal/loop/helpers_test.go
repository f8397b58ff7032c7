package loop_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// logText returns the content of the ledger's unsealed segments.
func logText(r *agenttest.Agent) string {
	r.T.Helper()
	names, err := filepath.Glob(filepath.Join(r.Dir, "*.log"))
	r.Must(err)
	var all strings.Builder
	for _, n := range names {
		b, err := os.ReadFile(n)
		r.Must(err)
		all.Write(b)
	}
	return all.String()
}

// ledgerFailed reports whether err is a failed ledger write.
func ledgerFailed(err error) bool {
	halt, ok := errors.AsType[*loop.HaltError](err)
	return ok && (halt.Reason == fault.HaltCommitFailed || halt.Reason == fault.HaltLedgerPoisoned)
}
