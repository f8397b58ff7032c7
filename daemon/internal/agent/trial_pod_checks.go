package agent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the checks of the operator's trial pod, which tries a new configuration while the agent's
// daemon keeps running. They use no ledger and no Lease, write nothing to the archive, and send no
// notification. The venue is asked only for its public price, because a signed request would use up
// a nonce of the running daemon. The exception is a daemon that can't sell anyway: see trial_pod_venue.go.

const (
	// trialPause is the time between two attempts of a check.
	trialPause = 3 * time.Second
	// trialTimeout bounds all requests together. It allows for a late network and a whole test
	// call, and ends before the operator gives up on the pod.
	trialTimeout = 80 * time.Second
	// shortestTestTimeout keeps a node that is busy with starting pods from failing a fast strategy.
	shortestTestTimeout = time.Second
)

// TrialChecks selects the checks that depend on what an edit has changed.
type TrialChecks struct {
	// Prices requires a quorum of the price sources.
	Prices bool
	// Parts is the list in agentspec.EnvTrialChecks. A part that the configuration lacks is
	// skipped.
	Parts []string
	// EarlierURL is the strategy's URL before the edit, or "".
	EarlierURL string
	// Position is the quantity that the agent holds, as a decimal, or "".
	Position string
	// Patience is how long a request that has failed is repeated.
	Patience time.Duration
}

func (t TrialChecks) has(part string) bool { return slices.Contains(t.Parts, part) }

func (t TrialChecks) needsQuorum() bool { return t.Prices || t.has(agentspec.TrySources) }

// Trial returns why a daemon would not work with this configuration, or nil. Besides the selected
// checks, it reads the credentials, and compares a Tau binary with the embedded engine.
func (s *Setup) Trial(ctx context.Context, checks TrialChecks) error {
	c := s.Config
	live, err := newLiveVenue(c, loop.SystemClock())
	if err != nil {
		return err
	}
	if checks.has(agentspec.TryNotifications) {
		if err := c.CheckNotifications(); err != nil {
			return err
		}
	}
	if c.Ledger.Archive != "" {
		if _, err := c.Ledger.Archive.Archive(); err != nil {
			return fmt.Errorf("spec.ledger.archive: %w", err)
		}
	}
	if err := s.tryNetwork(ctx, checks, live); err != nil {
		return err
	}
	if c.Engine.Type != config.EngineEmbedded {
		if _, err := engine.Try(ctx, c, s.Texts); err != nil {
			return fmt.Errorf("spec.engine.tau: %w", err)
		}
	}
	return nil
}

// tryNetwork runs the checks that use the network. If they fail because an exchange does not list the
// market, it returns that cause in place of their errors.
func (s *Setup) tryNetwork(ctx context.Context, checks TrialChecks, live venue.Venue) error {
	end := time.Now().Add(trialTimeout)
	err := tryAll(ctx, s.attempts(checks, live), checks.Patience)
	candles := checks.has(agentspec.TryCandles)
	if err == nil || !checks.needsQuorum() && !candles {
		return err
	}
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	found := listing.Diagnose(ctx, listing.Public{}, s.Config)
	if found.NoQuorum && checks.needsQuorum() || found.NoCandles && candles {
		return errors.New(strings.TrimSuffix(found.Text(), "."))
	}
	return err
}

// trialAttempt makes one attempt of a check that uses the network. again is true if another attempt
// may give a better result.
type trialAttempt func(context.Context) (again bool, _ error)

// attempts returns the selected checks that use the network. live is nil on paper.
func (s *Setup) attempts(checks TrialChecks, live venue.Venue) (all []trialAttempt) {
	var bidder venue.Bidder
	if checks.has(agentspec.TrySources) {
		bidder, _ = live.(venue.Bidder)
	}
	if checks.needsQuorum() {
		edited := &watch.EditedSources{Unconfirmed: true} // A mismatch stays if a later attempt gets no bid.
		all = append(all, func(ctx context.Context) (bool, error) { return s.tryPrices(ctx, bidder, edited) })
	}
	if exchange, is := live.(*kraken.Venue); is {
		exchange.BeGuest()
	}
	if live != nil && checks.has(agentspec.TryVenue) {
		all = append(all, func(ctx context.Context) (bool, error) { return tryVenue(ctx, live, checks.Position) })
	}
	switch own := &s.Config.Strategy; {
	case own.Image != "" && checks.has(agentspec.TryProgram):
		all = append(all, s.tryPod)
	case own.Image == "" && own.HTTP != "" && checks.has(agentspec.TryURL):
		all = append(all, func(ctx context.Context) (bool, error) { return s.tryURL(ctx, checks.EarlierURL) })
	}
	if checks.has(agentspec.TryCandles) {
		all = append(all, s.tryCandles)
	}
	if s.Config.Ledger.Archive != "" && checks.has(agentspec.TryArchive) {
		all = append(all, s.tryArchive)
	}
	return all
}

// tryAll runs the checks concurrently, and joins the results of their last attempts.
func tryAll(ctx context.Context, all []trialAttempt, patience time.Duration) (err error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	until := time.Now().Add(patience)
	var results []*task.Future[error]
	for _, attempt := range all {
		results = append(results, task.Async(func() error { return attempt.repeat(ctx, until) }))
	}
	for _, result := range results {
		err = errors.Join(err, result.Wait())
	}
	return err
}

// repeat makes attempts until one is final, or one has begun at or after the time until.
func (attempt trialAttempt) repeat(ctx context.Context, until time.Time) error {
	for {
		last := !time.Now().Before(until)
		again, err := attempt(ctx)
		if !again || last {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(trialPause):
		}
	}
}

// tryPrices requires a quorum of the sources, and compares them with bidder unless that is nil. A
// venue that is down fails no trial. The next daemon then makes the comparison: see
// watch.EditedSources.
func (s *Setup) tryPrices(ctx context.Context, bidder venue.Bidder, edited *watch.EditedSources) (again bool, _ error) {
	c := s.Config
	a := s.withQuotes(ctx, preflight.Agent{Params: &c.Params, State: &core.State{}})
	if check := preflight.Prices(a); check.Verdict == preflight.Fail {
		return true, errors.New(check.Text)
	}
	if bidder == nil {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.Tick.Deadline)
	defer cancel()
	reading := core.Reading{MS: a.MS, Quotes: a.Quotes}
	if bid, err := bidder.Bid(ctx, 0); err == nil {
		reading.Bid = bid
	}
	edited.Vet(c.Params.Freshness, reading, false)
	return edited.Unconfirmed, loop.WrongSources(edited.Mismatch, explain.UnitsOf(string(c.Resource.Spec.Market)))
}

// tryPod makes a test call to the strategy's trial pod.
func (s *Setup) tryPod(ctx context.Context) (again bool, _ error) {
	c := s.Config
	pod := strategy.NewContainer(c.Strategy.HTTP, testCallTimeout)
	defer pod.Close()
	call := newTestCaller(ctx, c)
	failure := call.run(ctx, pod)
	if failure == "" && c.Strategy.Candles == nil {
		// A sampled bar waits only for the timeout, which a strategy must keep once it has loaded.
		hurried := strategy.NewContainer(c.Strategy.HTTP, max(c.Strategy.Timeout, shortestTestTimeout))
		defer hurried.Close()
		_ = pod.Close() // It never fails. A server with one thread serves one connection.
		failure = call.ask(ctx, hurried, c.Strategy.History+1)
	}
	if failure == "" {
		return false, nil
	}
	return pod.LastFailure() == strategy.NotListening, fmt.Errorf("the strategy failed a test call: %s; "+
		"see kubectl logs %s-strategy-trial. The bars and the position were made up, so a correct strategy can "+
		"fail too", failure, c.Resource.Name)
}

// tryURL makes no test call, because the service may keep state, and may serve the running daemon.
func (s *Setup) tryURL(ctx context.Context, earlierURL string) (again bool, _ error) {
	status, err := httpx.Reach(ctx, s.Config.Strategy.HTTP)
	if err != nil {
		return true, fmt.Errorf("spec.strategy.http.url: %w", err)
	}
	if status != http.StatusNotFound && status != http.StatusGone {
		return false, nil
	}
	// Some servers respond like this to every method but POST, even at the right path.
	if earlier, err := httpx.Reach(ctx, earlierURL); err == nil && earlier == status {
		return false, nil
	}
	return true, fmt.Errorf("spec.strategy.http.url: the server responded to an OPTIONS request with %d %s; "+
		"check the URL's path", status, http.StatusText(status))
}

// tryCandles also fails while the exchange is down, because that looks the same as an exchange that
// this cluster can never reach.
func (s *Setup) tryCandles(ctx context.Context) (again bool, _ error) {
	for check := range rehearsal.Candles(ctx, s.Config) {
		if check.Verdict == preflight.Fail {
			return true, errors.New(check.Text)
		}
	}
	return false, nil
}

func (s *Setup) tryArchive(ctx context.Context) (again bool, _ error) {
	if err := archive.Try(ctx, s.Config.Ledger.Archive, agentPath(s.Config)); err != nil {
		return !errors.As(err, new(*archive.RefusedError)), fmt.Errorf("spec.ledger.archive: %w", err)
	}
	return false, nil
}

// withQuotes returns a with one quote from each price source.
func (s *Setup) withQuotes(ctx context.Context, a preflight.Agent) preflight.Agent {
	ctx, cancel := context.WithTimeout(ctx, s.Config.Tick.Deadline)
	defer cancel()
	a.MS = time.Now().UnixMilli()
	a.Quotes = oracle.Gather(ctx, oracle.WithoutStreams(s.Sources), 1, a.MS)
	return a
}
