package portfolio

import (
	"context"
	"sync/atomic"
	"time"

	systemd "github.com/coreos/go-systemd/v22/daemon"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// watchdog tells systemd that the process works, for as long as none of its agents hangs. systemd restarts a
// service that stays silent: see WatchdogSec in systemd.service(5).
type watchdog struct {
	// hung counts the agents that hang.
	hung atomic.Int32
}

// start sends the keep-alive messages until stop is called, which covers a slow shutdown too. It does nothing
// unless systemd has asked for them.
func (w *watchdog) start() (stop func()) {
	limit, err := systemd.SdWatchdogEnabled(false)
	if err != nil || limit == 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := task.Async(func() struct{} {
		for ctx.Err() == nil {
			if w.hung.Load() == 0 {
				_, _ = systemd.SdNotify(false, systemd.SdNotifyWatchdog) // systemd reports a lost message itself.
			}
			select {
			case <-ctx.Done():
			case <-time.After(limit / 4):
			}
		}
		return struct{}{}
	})
	return func() {
		cancel()
		done.Wait()
	}
}

// note counts an agent that has begun or ceased to hang.
func (w *watchdog) note(wasHung, hung bool) {
	switch {
	case hung && !wasHung:
		w.hung.Add(1)
	case wasHung && !hung:
		w.hung.Add(-1)
	}
}
