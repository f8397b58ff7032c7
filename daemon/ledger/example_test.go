package ledger_test

import (
	"errors"
	"fmt"
	"os"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// An auditor verifies a ledger against its verifier key, which is the content of ledger.pub. Keep a
// copy of that key elsewhere, because an attacker who replaces the folder also replaces its key.
func ExampleVerify() {
	dir, err := os.MkdirTemp("", "ledger-")
	if err != nil {
		panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	key, err := writeLedger(dir)
	if err != nil {
		panic(err)
	}

	result, err := ledger.Verify(dir, ledger.VerifyOptions{Key: key})
	if err != nil {
		panic(err)
	}
	fmt.Printf("%d records, of which %d are unsigned\n", result.Head.Size, result.Unsigned)

	// An auditor who saw four records earlier finds out that the ledger has been cut short.
	_, err = ledger.Verify(dir, ledger.VerifyOptions{Key: key, Known: ledger.Head{Size: 4}})
	if damage, ok := errors.AsType[*ledger.CorruptionError](err); ok {
		fmt.Println("damaged at record", damage.Seq)
	}

	// Output:
	// 3 records, of which 0 are unsigned
	// damaged at record 3
}

// writeLedger stands in for taud. It writes the records 0 to 2, and returns the verifier key.
func writeLedger(dir string) (key string, err error) {
	const (
		ms    = 1_700_000_000_000
		epoch = 1
	)
	l, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	for _, kind := range []ledger.Kind{ledger.KindBoot, ledger.KindTick, ledger.KindShutdown} {
		if _, err := l.Commit(kind, ms, epoch, nil); err != nil {
			return "", err
		}
	}
	return l.Key()
}
