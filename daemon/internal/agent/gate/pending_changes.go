package gate

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// This file holds the rule for changes that the operator has not delivered. A deletion, a suspension, an edit
// and a command all reach the daemon through the operator. If that is down, an agent that its owner has
// stopped would go on buying.
//
//   - Just before each buy is submitted, the daemon reads its own resource. If the resource has such a change,
//     or can't be read, the buy is not submitted.
//   - A change then blocks all buys until a read no longer finds it, and so does a missing permission. Any
//     other failure blocks nothing, so that the signal gets another try.
//
// Otherwise the resource is never read, so an idle fleet puts no load on the API server.

// rereadInterval is the least time between two reads while buys are blocked, and the timeout of each.
const rereadInterval = 5 * time.Second

// pendingChanges is the gate for that rule.
type pendingChanges struct {
	deps *loop.Deps
	read func(context.Context) (*lease.Resource, error)
	// change describes the undelivered change that the last read has found, or is "".
	change string
	// rereadAt is the earliest time of the next read while buys are blocked, by Clock.Boot.
	rereadAt time.Duration
}

var _ loop.SlowGate = (*pendingChanges)(nil)

// confirmBuy is loop.Deps.ConfirmBuy.
func (g *pendingChanges) confirmBuy(ctx context.Context, s loop.RunStatus) error {
	switch err := g.check(ctx, s); {
	case err != nil:
		return fmt.Errorf("the agent's resource can't be read: %w", err)
	case g.change != "":
		return errors.New(g.change)
	case g.deps.Leadership.Commands().ReduceOnly: // It has delivered a change since the tick began.
		return errors.New("the operator has just stopped all buys")
	}
	return nil
}

// check reads the resource, and updates g.change.
func (g *pendingChanges) check(ctx context.Context, s loop.RunStatus) error {
	r, err := g.read(ctx)
	switch {
	case apierrors.IsNotFound(err):
		g.change = "the agent was deleted"
	case apierrors.IsForbidden(err):
		g.change = "the daemon can't check that, because its Role does not let it get its TauDaemon"
	case err != nil:
		return err
	// These two count even if the operator has seen them, because its commands may be late.
	case r.DeletionTimestamp != nil:
		g.change = "the agent is being deleted"
	case r.Spec.Suspend:
		g.change = "spec.suspend is true"
	case s.IsNewCommand(r.Annotations[v1alpha1.AnnotationVerb]):
		g.change = "the agent was given a command"
	case r.Generation != r.Status.ObservedGeneration:
		g.change = "the agent's manifest was edited"
	default:
		g.change = ""
	}
	return nil
}

// Block implements loop.Gate. Once the operator forbids buys itself, this gate has nothing to add.
func (g *pendingChanges) Block() core.Block {
	if g.change == "" || g.deps.Leadership.Commands().ReduceOnly {
		return core.Block{}
	}
	return core.Block{Code: reason.ChangePending, Detail: g.change}
}

// RetryAt implements loop.SlowGate.
func (g *pendingChanges) RetryAt() time.Duration {
	if g.Block().Code == "" {
		return loop.Never
	}
	return g.rereadAt
}

// Prepare reads the resource again if buys are blocked.
func (g *pendingChanges) Prepare(ctx context.Context, s loop.RunStatus) {
	if g.RetryAt() <= g.deps.Clock.Boot() {
		g.Retry(ctx, s)
	}
}

// Retry implements loop.SlowGate.
func (g *pendingChanges) Retry(ctx context.Context, s loop.RunStatus) {
	ctx, cancel := g.deps.Clock.WithTimeout(ctx, rereadInterval)
	defer cancel()
	_ = g.check(ctx, s) // After a failure, buys stay blocked.
	g.rereadAt = g.deps.Clock.Boot() + rereadInterval
}
