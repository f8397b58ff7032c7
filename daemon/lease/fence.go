package lease

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// ErrLost is wrapped by Fence.Err when the tenure ended by itself. The daemon must close its
// ledger, and may then begin anew with another epoch.
var ErrLost = errors.New("lease lost")

// ErrReleased is what Fence.Err returns after Release.
var ErrReleased = errors.New("lease released")

// Fence says whether, and until when, this process may act. All methods are safe for concurrent
// use.
type Fence interface {
	// Epoch that this process took: higher than that of any process before it.
	Epoch() int64
	// Margin is the time until the deadline. At zero, nothing may leave the process, and Margin
	// stays at zero for good.
	Margin() time.Duration
	// Commands last seen on the Lease.
	Commands() v1alpha1.Commands
	// Changed wakes its one reader when the commands changed or the tenure ended. Several changes
	// may give one wake-up.
	Changed() <-chan struct{}
	// Err is nil during the tenure. After it, Err wraps ErrLost or ErrReleased.
	Err() error
}

// Leadership is a Fence with the duties that keep it: what the loop and main hold.
type Leadership interface {
	Fence
	// Progress says that the tick loop is alive. Without progress the Lease is not renewed.
	// Progress is cheap. Call it at every tick, and in a wait longer than a sixth of the lease's
	// duration.
	Progress()
	// Publish replaces the report that waits to be sent, and counts as Progress. It never blocks. A
	// change of phase, health, quarantine, acknowledgement or draining is sent at once. Anything
	// else is sent every report interval, and never more than one report a second. Publish fills in
	// Version, PodUID, BootID and Epoch. A report that is too long loses the end of its message.
	Publish(v1alpha1.Report)
	// Deleted waits until the Lease is deleted, or has lost its owner, and returns true then. It
	// returns false when ctx ends first. A daemon that is told to end learns by it whether its
	// resource is deleted too.
	Deleted(ctx context.Context) bool
	// Release gives the Lease back, with a last report, and ends the tenure even if that fails.
	// Margin is zero as soon as Release begins. After an error, the next daemon has to wait.
	Release(ctx context.Context, last v1alpha1.Report) error
}

// Unfenced is the Leadership of a process outside Kubernetes, where the ledger's lock keeps others out.
type Unfenced struct{ epoch int64 }

// NewUnfenced returns the Leadership of a process whose epoch is the ledger's highest plus one.
func NewUnfenced(epoch int64) *Unfenced { return &Unfenced{epoch: epoch} }

// Epoch that was given.
func (u *Unfenced) Epoch() int64 { return u.epoch }

// Margin never ends.
func (u *Unfenced) Margin() time.Duration { return math.MaxInt64 }

// Commands are always empty: there is no operator.
func (u *Unfenced) Commands() v1alpha1.Commands { return v1alpha1.Commands{} }

// Changed never wakes.
func (u *Unfenced) Changed() <-chan struct{} { return nil }

// Err is always nil.
func (u *Unfenced) Err() error { return nil }

// Progress does nothing.
func (u *Unfenced) Progress() {}

// Publish does nothing: the HTTP server shows the same report.
func (u *Unfenced) Publish(v1alpha1.Report) {}

// Deleted returns false: there is no Lease.
func (u *Unfenced) Deleted(context.Context) bool { return false }

// Release does nothing.
func (u *Unfenced) Release(context.Context, v1alpha1.Report) error { return nil }
