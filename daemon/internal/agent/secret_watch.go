package agent

import (
	"context"
	"errors"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// secretsPoll is how often the Secrets are checked.
const secretsPoll = 30 * time.Second

// watchSecrets keeps the reports up to date on the Secrets. A missing one would otherwise show only
// when it is needed: at a notification, at a pushed exit, or at the next start. The files are read
// in the background, so that a disk that hangs delays no sale.
func (d *daemon) watchSecrets(ctx context.Context) {
	c := d.Config
	if len(c.Credentials()) == 0 {
		return
	}
	reporter := d.reporter
	notifier := d.notifier
	reporter.NoteSecrets(unusableSecrets(c))
	d.closers.startJob(ctx, secretsWatch, repeatProbe(secretsPoll, func(context.Context) time.Duration {
		notifier.ForgetReplacedURLs()
		reporter.NoteSecrets(unusableSecrets(c))
		return secretsPoll
	}))
}

func unusableSecrets(c *config.Config) report.UnusableSecrets {
	ofStrategy := func(each config.Credential) bool { return each.File == c.Strategy.HTTPToken }
	other := func(each config.Credential) bool { return !each.Webhook && !each.OwnHost && !ofStrategy(each) }
	return report.UnusableSecrets{
		Strategy:      firstFieldError(c.CheckCredentials(ofStrategy)),
		Notifications: firstFieldError(c.CheckNotifications()),
		Other:         firstFieldError(c.CheckCredentials(other)),
		UnusedEntries: c.UnusedEntriesWarning(),
	}
}

// firstFieldError describes the first field that err names, or returns "".
func firstFieldError(err error) string {
	if first, found := errors.AsType[*agentspec.Error](err); found {
		return first.Path + ": " + first.Message
	}
	return ""
}
