package agent

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// boundedLedger adds timeouts to a ledger, because its disk may hang. A commit that times out
// counts as failed, after which the loop submits the fallback exit and halts. As after any failed
// commit, the record may still reach the disk.
type boundedLedger struct {
	loop.Ledger
	dir string
	// commitTime is the timeout of a commit. It is half the lease duration, which leaves the other
	// half for the fallback exit.
	commitTime time.Duration
}

func (b boundedLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	return bounded.Do("commit to "+b.dir, b.commitTime, func() (ledger.Receipt, error) {
		return b.Ledger.Commit(kind, ms, epoch, body)
	})
}

// ProbeWrite fails at once while a commit hangs.
func (b boundedLedger) ProbeWrite() error {
	return bounded.Run("commit to "+b.dir, b.commitTime, b.Ledger.ProbeWrite)
}

func (b boundedLedger) Space() (ledger.Space, error) {
	return bounded.Do("free space of "+b.dir, bounded.FileTime, b.Ledger.Space)
}
