package agent

import (
	"io"
	"log/slog"
	"net"
	"os"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// Host replaces parts of the machine that the daemon runs on, for daemon/test/simulation. The zero
// value is the real machine. The network is replaced through httpx.Dial.
type Host struct {
	// Log receives the log in place of os.Stdout.
	Log io.Writer
	// Clock replaces loop.SystemClock for ticks, orders, the Lease and the RiskPolicy.
	Clock *loop.Clock
	// WrapLedger returns what the loop uses in place of the open ledger.
	WrapLedger func(loop.Ledger) loop.Ledger
}

func (h *Host) log() io.Writer {
	if h.Log == nil {
		return os.Stdout
	}
	return h.Log
}

// NewLogQueue returns a queue in front of the log's output. The caller must close it.
func (h *Host) NewLogQueue() *logging.Queue { return logging.NewQueue(terminal.NewWriter(h.log())) }

// NewLogger returns a logger that writes to q: text for a terminal, because the user reads it, and
// otherwise JSON.
func (h *Host) NewLogger(q *logging.Queue, level slog.Leveler) logr.Logger {
	if isTerminal(h.log()) {
		return logging.NewText(q, level)
	}
	return logging.New(q, level)
}

// LogDashboard logs the address of the dashboard.
func (h *Host) LogDashboard(log logr.Logger, at net.Addr) {
	url := "http://" + at.String() + "/"
	if isTerminal(h.log()) {
		log.Info("The dashboard is at " + url)
		return
	}
	log.Info("serving the dashboard", "at", url)
}

func (h *Host) clock() loop.Clock {
	if h.Clock == nil {
		return loop.SystemClock()
	}
	return *h.Clock
}

func (h *Host) wrap(l loop.Ledger) loop.Ledger {
	if h.WrapLedger == nil {
		return l
	}
	return h.WrapLedger(l)
}

// isTerminal reports whether w is a terminal.
func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
