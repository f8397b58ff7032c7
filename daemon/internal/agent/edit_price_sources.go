package agent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// This file holds what an agent on a host does about edited price sources that it can't use.
//
//  1. If it has a position, it starts over with the last manifest that worked, and buys nothing. If the
//     sources of that manifest fail too, that is an ordinary outage.
//  2. Sources of another market stay refused until the process is restarted.
//  3. Sources without a quorum may only have been down. The agent keeps probing them, and starts over
//     with the edited manifest once they have a quorum.
//  4. A new manifest replaces the kept one only once its sources are accepted.

// The pause between two probes doubles with each refusal, so that a source which responds only now and
// then does not keep the agent restarting.
const (
	firstProbePause = 10 * time.Second
	maxProbePause   = time.Hour
)

// errSourcesRespond ends a run with the kept manifest.
var errSourcesRespond = fmt.Errorf("%w, because the edited sources have a quorum", errRestart)

// sourceRefusal is what a process remembers about edited sources that it could not use.
type sourceRefusal struct {
	// why is why the agent has gone back to its kept manifest, or nil.
	why        error
	probePause time.Duration
}

// after returns the refusal for the next run, given the error that has ended this one.
func (r sourceRefusal) after(err error) sourceRefusal {
	if errors.Is(err, errSourcesRespond) {
		r.why = nil
	}
	return r
}

// hasEarlierSources reports whether the agent can still go back to the sources of its kept manifest.
func (d *daemon) hasEarlierSources() bool { return d.member.Kept != nil && d.refusal.why == nil }

// useEarlierSources makes this run use the kept manifest, if the edited sources are refused.
func (d *daemon) useEarlierSources(r sourceRefusal) {
	d.refusal = r
	if r.why == nil {
		return
	}
	kept := Fallback(d.member.Kept, d.member.Config)
	d.load = func() (*config.Config, error) { return kept, nil }
}

// Fallback returns a copy of kept, to guard a position with while edited is held back. edited is nil
// if the file is invalid or lacks the agent, so that its strategy is unknown.
func Fallback(kept, edited *config.Config) *config.Config {
	c := *kept
	if edited == nil || c.Params.Strategy.Digest != edited.Params.Strategy.Digest {
		c.Params.Strategy.SilentTicks = 0 // The user may have shut down the strategy that the edit replaces.
	}
	if edited != nil { // A mistake in an agent must not hold back the file's RiskPolicy, or its kill switch.
		c.Policy = edited.Policy
		c.BadPolicy = edited.BadPolicy
	}
	return &c
}

// refuseSources returns errRestart if err says that the sources can't be used, and otherwise err.
func (d *daemon) refuseSources(err error) error {
	if !errors.Is(err, loop.ErrWrongSources) && !errors.Is(err, loop.ErrDeadSources) {
		return err
	}
	d.refusal.why = err
	d.refusal.probePause = min(max(2*d.refusal.probePause, firstProbePause), maxProbePause)
	logging.Warn(d.log, "guarding the position with the last manifest that worked", "why", err.Error())
	return errRestart
}

// noteSources keeps the manifest once its sources are accepted, and ends the run if they are rejected.
func (d *daemon) noteSources(s loop.RunStatus) {
	switch {
	case !s.SourcesUnconfirmed && s.WrongSources == nil:
		d.keepManifest(d.manifest)
		d.manifest = nil
	case s.WrongSources != nil && s.State.Holds() && d.hasEarlierSources():
		d.stopLoop(d.refuseSources(s.WrongSources))
	}
}

// probeSources polls edited sources that had no quorum in the background, and ends the run once they
// have one.
func (d *daemon) probeSources(ctx context.Context) {
	if !errors.Is(d.refusal.why, loop.ErrDeadSources) {
		return
	}
	pause := d.refusal.probePause
	log := d.log
	d.closers.startJob(ctx, sourceProbe, func(ctx context.Context) {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(pause):
			}
			if hasQuorum(ctx, d.member.Config, d.host.clock()) {
				log.Info("the edited price sources have a quorum: starting over with the edited manifest")
				d.stopLoop(errSourcesRespond)
				return
			}
		}
	})
}

// hasQuorum polls the sources of c once, on new connections and in the time that a start would have.
func hasQuorum(ctx context.Context, c *config.Config, clock loop.Clock) bool {
	sources, err := oracle.New(c.Oracle.Sources)
	if err != nil {
		return false
	}
	defer func() { _ = oracle.Close(sources) }() // The sources were only read.
	ctx, cancel := context.WithTimeout(ctx, c.Tick.Deadline-c.SpecsTime())
	defer cancel()
	ms := clock.Wall().UnixMilli()
	quotes := oracle.Gather(ctx, oracle.WithoutStreams(sources), 0, ms)
	return guard.NewConsensus(&c.Params.Freshness, quotes, ms).HasBuyQuorum()
}
