package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// saleBound is how long a busy machine may take from the start of a standby's epoch to its sale.
const saleBound = 45 * time.Second

func suspend(a *agent, ctx context.Context) error {
	return a.patch(ctx, a.resource(), `{"spec":{"suspend":true}}`)
}

// waitsIn waits until the agent's status shows that state.
func waitsIn(state v1alpha1.State) action {
	return func(a *agent, ctx context.Context) error {
		return wait(ctx, failoverBound, fmt.Sprintf("the state %s of %s", state, a.name), func() bool {
			return a.status(ctx).State == state
		})
	}
}

// sellsAfterAJump drops the price below the stop order's limit while no daemon runs. The standby must sell
// soon after its epoch has begun.
func sellsAfterAJump(a *agent, ctx context.Context) error {
	if err := all(slowGap(0), awaitSale)(a, ctx); err != nil {
		return err
	}
	e := a.account.evidence()
	for _, disk := range a.disks(ctx) {
		_ = e.read(liveLedger(disk)) // Its end may be half written, and only its boot records count here.
	}
	if len(e.boots) == 0 || slices.ContainsFunc(e.stopFills, func(f stopFill) bool { return !f.changed }) {
		return fmt.Errorf("expected a daemon's own sale, found the boots %v and the stop fills %v",
			e.boots, e.stopFills)
	}
	standby := slices.MaxFunc(e.boots, func(a, b boot) int { return a.at.Compare(b.at) })
	took := e.orders[len(e.orders)-1].at.Sub(standby.at)
	fmt.Fprintf(os.Stderr, "chaos: %s has sold %.1f s after the failover (target 15 s)\n", a.name, took.Seconds())
	if standby.at.Before(a.fault) || took > saleBound {
		return fmt.Errorf("expected a standby's sale within %v of its boot, found the boot %v after the fault, "+
			"and the sale %v later", saleBound, standby.at.Sub(a.fault), took)
	}
	return nil
}

func goesAway(a *agent, ctx context.Context) error {
	return wait(ctx, failoverBound, "the end of "+a.name, func() bool {
		td := a.resource()
		return apierrors.IsNotFound(a.Get(ctx, client.ObjectKeyFromObject(td), td))
	})
}
