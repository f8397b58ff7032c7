package gate

import (
	"context"
	"errors"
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
//   - All buys are then blocked until a read succeeds and finds no such change. The status shows the block,
//     and the signal waits for its end, as for any other transient fault.
//
// Otherwise the resource is never read, so an idle fleet puts no load on the API server.

// rereadInterval is the least time between two reads while buys are blocked.
const rereadInterval = 5 * time.Second

// pendingChanges is the gate for that rule.
type pendingChanges struct {
	deps *loop.Deps
	read func(context.Context) (*lease.Resource, error)
	// found is the block that follows from the last read, or the zero Block.
	found core.Block
	// rereadAt is the earliest time of the next read while buys are blocked, by Clock.Boot.
	rereadAt time.Duration
}

var _ loop.SlowGate = (*pendingChanges)(nil)

// confirmBuy is loop.Deps.ConfirmBuy.
func (g *pendingChanges) confirmBuy(ctx context.Context, s loop.RunStatus) error {
	g.found = g.check(ctx, s)
	switch {
	case g.found.Code == reason.ResourceUnreadable:
		return errors.New("the agent's resource can't be read: " + g.found.Detail)
	case g.found.Code != "":
		return errors.New(g.found.Detail)
	case g.deps.Leadership.Commands().ReduceOnly: // It has delivered a change since the tick began.
		return errors.New("the operator has just stopped all buys")
	}
	return nil
}

// check reads the resource, and returns the block that follows, or the zero Block.
func (g *pendingChanges) check(ctx context.Context, s loop.RunStatus) core.Block {
	pending := func(change string) core.Block { return core.Block{Code: reason.ChangePending, Detail: change} }
	r, err := g.read(ctx)
	switch {
	case apierrors.IsNotFound(err):
		return pending("the agent was deleted")
	case apierrors.IsForbidden(err):
		const why = "the daemon's Role does not let it get its TauDaemon"
		return core.Block{Code: reason.ResourceUnreadable, Detail: why}
	case err != nil:
		return core.Block{Code: reason.ResourceUnreadable, Detail: core.Clip(err.Error())}
	// These two count even if the operator has delivered them, because it bans no buys on paper.
	case r.DeletionTimestamp != nil:
		return pending("the agent is being deleted")
	case r.Spec.Suspend:
		return pending("spec.suspend is true")
	case s.IsNewCommand(r.Annotations[v1alpha1.AnnotationVerb]):
		return pending("the agent was given a command")
	// status.observedGeneration would not do, because it advances even if the commands are late or lost.
	case r.Generation != g.deps.Leadership.Commands().Generation:
		return pending("the agent's manifest was edited")
	}
	return core.Block{}
}

// Block implements loop.Gate. Once the operator forbids buys itself, this gate has nothing to add.
func (g *pendingChanges) Block() core.Block {
	if g.deps.Leadership.Commands().ReduceOnly {
		return core.Block{}
	}
	return g.found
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

// Retry implements loop.SlowGate. Its read gets less time than a buy's usually does, so that a slow API
// server can't end the block and then fail the next buy.
func (g *pendingChanges) Retry(ctx context.Context, s loop.RunStatus) {
	ctx, cancel := g.deps.Clock.WithTimeout(ctx, min(g.deps.Config.Tick.Deadline/2, rereadInterval))
	defer cancel()
	g.found = g.check(ctx, s)
	g.rereadAt = g.deps.Clock.Boot() + rereadInterval
}
