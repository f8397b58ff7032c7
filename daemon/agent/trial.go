package agent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/venue/preflight"
)

// This file holds the checks of the operator's trial pod, which tries a new configuration while the agent's
// daemon keeps running. They use no ledger and no Lease, and send nothing to the venue, the archive or a
// receiver of notifications.

// A trial requests prices up to trialAttempts times, because the network of a new pod may come up a few
// seconds late, for example with a service mesh.
const (
	trialAttempts = 5
	trialPause    = 3 * time.Second
)

// Trial returns why a daemon would not work with this configuration, or nil. It reads the credentials,
// and compares a Tau binary with the embedded engine.
func (s *Setup) Trial(ctx context.Context) error {
	c := s.Config
	if _, err := newLiveVenue(c, loop.SystemClock()); err != nil {
		return err
	}
	// A daemon would start without its notifications, and its owner would take the silence for health.
	if err := c.CheckNotifications(); err != nil {
		return err
	}
	if c.Ledger.Archive != "" {
		if _, err := c.Ledger.Archive.Archive(); err != nil {
			return fmt.Errorf("spec.ledger.archive: %w", err)
		}
	}
	if c.Engine.Type != config.EngineEmbedded {
		if _, err := engine.Try(ctx, c, s.Texts); err != nil {
			return fmt.Errorf("spec.engine.tau: %w", err)
		}
	}
	return nil
}

// TrialPrices returns why the price sources give no quorum, or nil.
func (s *Setup) TrialPrices(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		check := preflight.Prices(s.withQuotes(ctx, preflight.Agent{Params: &s.Config.Params, State: &core.State{}}))
		if check.Verdict != preflight.Fail {
			return nil
		}
		if attempt == trialAttempts {
			return errors.New(check.Text)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(trialPause):
		}
	}
}

// withQuotes returns a with one quote from each price source.
func (s *Setup) withQuotes(ctx context.Context, a preflight.Agent) preflight.Agent {
	ctx, cancel := context.WithTimeout(ctx, s.Config.Tick.Deadline)
	defer cancel()
	a.MS = time.Now().UnixMilli()
	a.Quotes = oracle.Gather(ctx, oracle.WithoutStreams(s.Sources), 1, a.MS)
	return a
}
