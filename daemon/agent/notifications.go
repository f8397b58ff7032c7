package agent

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// notificationsPoll is how often the Secrets of the notifications are checked.
const notificationsPoll = 30 * time.Second

// watchNotifications keeps the reports up to date on the Secrets of the notifications. An agent
// runs without those Secrets, and its owner would take the silence for health. The files are read
// in the background, so that a disk that hangs delays no sale.
func (d *daemon) watchNotifications(ctx context.Context) {
	c := d.Config
	if len(c.Notify.Receivers) == 0 && c.Notify.Heartbeat == nil {
		return
	}
	reporter := d.reporter
	reporter.NoteNotifications(notificationsError(c))
	d.closers.startJob(ctx, notificationSecrets, func(ctx context.Context) {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(notificationsPoll):
				reporter.NoteNotifications(notificationsError(c))
			}
		}
	})
}

// notificationsError describes the first Secret of the notifications that can't be used, or returns
// "".
func notificationsError(c *config.Config) string {
	if first, found := errors.AsType[*agentspec.Error](c.CheckNotifications()); found {
		return first.Path + ": " + first.Message
	}
	return ""
}
