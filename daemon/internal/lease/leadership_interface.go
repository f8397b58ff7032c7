package lease

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// ErrLost is wrapped by Fence.Err when leadership was lost. The daemon must close its ledger, and
// may then start over with a new epoch.
var ErrLost = errors.New("lease lost")

// ErrReleased is what Fence.Err returns after Release.
var ErrReleased = errors.New("lease released")

// Fence reports whether, and until when, this process may act. All methods are safe for concurrent
// use.
type Fence interface {
	// Epoch returns this process's fencing token, which is higher than that of any earlier process.
	Epoch() int64
	// Margin returns the time until the deadline. Once it is zero it stays zero, and no order may
	// be submitted.
	Margin() time.Duration
	// Commands returns the commands last seen on the Lease.
	Commands() v1alpha1.Commands
	// Changed signals a single reader when the commands change or leadership ends. Signals may be
	// coalesced.
	Changed() <-chan struct{}
	// Err returns nil while this process is the leader, and afterwards an error that wraps ErrLost
	// or ErrReleased.
	Err() error
}

// Leadership is a Fence with the methods for keeping and releasing it. The loop and main use it.
type Leadership interface {
	Fence
	// Progress is the tick loop's heartbeat, without which the Lease is not renewed. It is cheap.
	// Call it on every tick, and during any wait longer than a sixth of the lease duration.
	Progress()
	// Publish replaces the pending report and counts as Progress. It never blocks. A change of
	// phase, health, quarantine, acknowledgement or draining is sent immediately, and anything else
	// at the report interval, but never more than one report per second. Publish fills in Version,
	// PodUID, BootID and Epoch.
	Publish(v1alpha1.Report)
	// Release releases the Lease with a final report. Leadership ends even if that fails, and
	// Margin is zero as soon as Release is called. After an error, the next daemon has to wait for
	// the Lease to expire.
	Release(ctx context.Context, last v1alpha1.Report) error
}

// Unfenced is the Leadership of a process outside Kubernetes, where the ledger's file lock provides
// mutual exclusion.
type Unfenced struct{ epoch int64 }

// NewUnfenced returns the Leadership of a process whose epoch is the ledger's highest plus one.
func NewUnfenced(epoch int64) *Unfenced { return &Unfenced{epoch: epoch} }

// Epoch returns the epoch passed to NewUnfenced.
func (u *Unfenced) Epoch() int64 { return u.epoch }

// Margin is unlimited.
func (u *Unfenced) Margin() time.Duration { return math.MaxInt64 }

// Commands are always empty: there is no operator.
func (u *Unfenced) Commands() v1alpha1.Commands { return v1alpha1.Commands{} }

// Changed never fires.
func (u *Unfenced) Changed() <-chan struct{} { return nil }

// Err is always nil.
func (u *Unfenced) Err() error { return nil }

// Progress does nothing.
func (u *Unfenced) Progress() {}

// Publish does nothing: the HTTP server shows the same report.
func (u *Unfenced) Publish(v1alpha1.Report) {}

// Release does nothing.
func (u *Unfenced) Release(context.Context, v1alpha1.Report) error { return nil }
