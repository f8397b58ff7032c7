package agent

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func localOptions(load func() (*config.Config, error)) Options {
	return Options{
		Load: load, Warnings: func(context.Context, *Setup) []string { return nil },
		Lease: func(func(string) string) (lease.API, string, error) { return nil, "", nil },
	}
}

// listeningOn returns the configuration of the agent in dir, with another address.
func listeningOn(dir, address string) func() (*config.Config, error) {
	return func() (*config.Config, error) {
		c, err := loader(dir)()
		if err == nil {
			c.Report.Listen = address
		}
		return c, err
	}
}

// countRecords returns how many records of a ledger contain the text.
func countRecords(dir, text string) (n int) {
	for rec, err := range ledger.Scan(filepath.Join(dir, "data", "ledger"), 0) {
		if err != nil {
			break // it is being written
		}
		if strings.Contains(string(rec.Line), text) {
			n++
		}
	}
	return n
}

const soldRecord = `"side":"sell","result":"filled"`

func TestDaemonWhosePortIsTakenTradesAndASecondOneIsRefused(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	dir := folder(t, configtest.Eager)
	o := localOptions(listeningOn(dir, taken.Addr().String()))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, o) }()
	waitFor(t, "a sell", func() bool { return len(ended) > 0 || countRecords(dir, soldRecord) > 0 })
	if err := Run(ctx, o); err == nil || !strings.Contains(err.Error(), "test, paper is already running") {
		t.Errorf("want a second daemon on the folder to be refused, got %v", err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestReportHasTheWarningsAboutTheSettings(t *testing.T) {
	address := port.Free(t)
	o := localOptions(listeningOn(folder(t), address))
	o.Warnings = func(context.Context, *Setup) []string { return []string{"a tiny stop"} }
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, o) }()
	var body []byte
	waitFor(t, "a report", func() bool {
		response, err := http.Get("http://" + address + "/statusz")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		body, _ = io.ReadAll(response.Body)
		return strings.Contains(string(body), `"phase": "Running"`)
	})
	if !strings.Contains(string(body), "a tiny stop") {
		t.Errorf("want the warning in the report, got %s", body)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestHaltForTheDiskIsRetried(t *testing.T) {
	for _, c := range []struct {
		reason   fault.HaltReason
		quantity string
		open     bool
		epoch    int64
		retried  bool
	}{
		{fault.HaltLedgerPoisoned, "2", false, 1, true},
		{fault.HaltCommitFailed, "0", true, 1, true},
		{fault.HaltLedgerUnreadable, "", false, 1, true},
		{fault.HaltLedgerUnreadable, "", false, 0, false},
		{fault.HaltLedgerPoisoned, "0", false, 1, true},
		{fault.HaltCommitFailed, "", false, 0, true},
		{fault.HaltLedgerUnreadable, "0", false, 1, false},
		{fault.HaltLedgerDamaged, "2", false, 1, false},
		{fault.HaltOutcomeMismatch, "2", false, 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := alone(&daemon{platform: inPod{uid: "pod"}})
			d.known.report = v1alpha1.Report{
				Epoch:      c.epoch,
				OpenIntent: c.open,
				Position:   v1alpha1.PositionReport{Quantity: c.quantity},
			}
			h := d.halted(t.Context(), nil, &loop.HaltError{Reason: c.reason, Err: errors.New("input/output error")})
			early := h.over()
			time.Sleep(reopenDelay)
			if early || h.over() != c.retried || h.Report.Retrying != c.retried {
				t.Errorf("%+v: got a retry at once: %t, after the pause: %t, and the report %+v",
					c, early, h.over(), h.Report)
			}
		})
	}
}

// The ledger fails under a position, and the first attempt to reopen it fails too. A stray ledger must
// not end the attempts.
func TestDaemonThatHaltedForItsDiskReopensItsLedgerAndSellsLong(t *testing.T) {
	tier.Long(t)
	dir := folder(t, configtest.Eager)
	first := podDaemon(t, dir, nil)
	first.platform = onHost{}
	l, err := first.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for l.Status().State.Position.Qty == 0 {
		if err := l.Tick(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	failed := &loop.HaltError{Reason: fault.HaltLedgerPoisoned, Err: errors.New("input/output error")}
	if err := first.end(t.Context(), l, failed); !errors.Is(err, errRestart) {
		t.Fatalf("want a restart, got %v", err)
	}
	o := localOptions(listeningOn(dir, "127.0.0.1:0"))
	next := func(before *daemon) *daemon {
		return alone(&daemon{
			load: o.Load, stateFolder: before.stateFolder,
			logQueue: logging.NewQueue(io.Discard), bootID: lease.NewBootID(),
			known: leaseHistory{report: before.retried},
		})
	}
	path := filepath.Join(dir, "data", "ledger")
	away := filepath.Join(dir, "data", "stray")
	if err := errors.Join(os.Rename(path, away), os.WriteFile(path, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	second := next(first)
	defer second.stateFolder.unlock()
	if err := second.run(t.Context(), &o); !errors.Is(err, errRestart) || second.retried.Position.Quantity != "1" {
		t.Fatalf("want another restart for the position of 1, got %v and %+v", err, second.retried)
	}
	if err := errors.Join(os.Remove(path), os.Rename(away, path)); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- next(second).run(ctx, &o) }()
	waitFor(t, "the exit", func() bool { return len(ended) > 0 || countRecords(dir, soldRecord) > 0 })
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
