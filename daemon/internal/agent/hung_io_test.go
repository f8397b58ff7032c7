package agent

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// background runs the whole daemon of the holder until the test ends.
func (h *holder) background(host Host) {
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan struct{})
	load := func() (*config.Config, error) {
		c, err := loader(h.dir)()
		if err == nil {
			c.Report.Listen = "127.0.0.1:0"
			c.Report.LeaseDuration = 2 * time.Second
			h.change(c)
		}
		return c, err
	}
	go func() {
		defer close(ended)
		_ = Run(ctx, Options{
			Load:     load,
			Lease:    lease.FromEnv,
			Warnings: func(context.Context, *Setup) []string { return nil },
			Host:     host,
		})
	}()
	h.t.Cleanup(func() { stop(); <-ended })
}

// awaitSell waits until the exchange has more sells than before.
func (h *holder) awaitSell(before int) {
	h.t.Helper()
	waitFor(h.t, "a sell at the exchange", func() bool { return h.sells() > before })
}

func (h *holder) sells() int {
	return strings.Count(strings.Join(h.exchange.Log(), "\n"), "type=sell")
}

func TestLogThatNobodyReadsHoldsUpNoExit(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	reader, pipe := io.Pipe()
	defer reader.Close()
	h.setPrice("1970")
	before := h.sells()
	h.background(Host{Log: pipe})
	h.awaitSell(before)
}

// hangingLedger never returns from the commit of a tick, until released is closed.
type hangingLedger struct {
	loop.Ledger
	released chan struct{}
	hung     *atomic.Bool
}

func (l hangingLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	if kind != ledger.KindTick {
		return l.Ledger.Commit(kind, ms, epoch, body)
	}
	l.hung.Store(true)
	<-l.released
	return ledger.Receipt{}, ledger.ErrClosed
}

func TestCommitThatHangsIsFollowedByTheFallbackExit(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	disk := hangingLedger{released: make(chan struct{}), hung: new(atomic.Bool)}
	defer close(disk.released)
	before := h.sells()
	h.background(Host{Log: io.Discard, WrapLedger: func(l loop.Ledger) loop.Ledger { disk.Ledger = l; return disk }})
	h.awaitSell(before)
	if !disk.hung.Load() {
		t.Error("want the sell to follow a commit that hangs")
	}
}

func TestSecretThatHangsHoldsUpNoExit(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	key := filepath.Join(secretOf(h.dir), credential.APIKey)
	held, _, err := h.run(1, func() {
		h.setPrice("1970")
		if err := os.Remove(key); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Mkfifo(key, 0o600); err != nil { // opening it waits for a writer
			t.Fatal(err)
		}
	})
	if held || err != nil {
		t.Errorf("want a sale with the last good key, got a position %t and %v", held, err)
	}
}
