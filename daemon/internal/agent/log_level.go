package agent

import (
	"log/slog"
	"sync/atomic"

	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// logLevel is the log's level: the one that the operator sets on the Lease, or else the daemon's
// own. So the user can raise verbosity without a restart.
type logLevel struct {
	own        slog.LevelVar
	leadership atomic.Pointer[lease.Held]
}

// Level returns the current log level, for slog.Leveler.
func (l *logLevel) Level() slog.Level {
	if t := l.leadership.Load(); t != nil {
		if text := t.Commands().LogLevel; text != "" {
			if ordered, err := logging.ParseLevel(text); err == nil {
				return ordered
			}
		}
	}
	return l.own.Level()
}
