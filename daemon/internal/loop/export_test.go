package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// These are parts of Run, for tests that must not depend on real time.

func (l *Loop) CommandsWait() bool                                 { return l.commandsWait() }
func (l *Loop) BuyMargin() time.Duration                           { return buyMargin(l.Config) }
func (l *Loop) ExitIfLedgerFailed(err error) error                 { return l.exitIfLedgerFailed(err) }
func (l *Loop) Damage() chan<- error                               { return l.maintenance.Damage }
func (l *Loop) Retain(ctx context.Context)                         { l.maintenance.Retain(ctx) }
func (l *Loop) StartMaintenance(ctx context.Context) (stop func()) { return l.maintenance.Start(ctx) }
func (l *Loop) Prune(ctx context.Context, ms int64) (ledger.Pruned, error) {
	return l.maintenance.Prune(ctx, ms)
}

var NextPause = nextPause

func MayRecheck(l *Loop) bool { return l.rechecker.allowed() }

func ExitIsDue(l *Loop, reading oracle.Progress) bool {
	return newLateSources(l.rechecker.prices, reading, false).exitIsDue()
}
