package check

import (
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

// withFeeds returns a preflight's result with the checks of the streams and the candles. If an exchange
// does not list the market, one check says so in place of all that follow from it.
func withFeeds(ctx context.Context, c *config.Config, result preflight.Result) preflight.Result {
	found := listing.Diagnose(ctx, listing.Public{}, c)
	if found.Cause == "" {
		return append(result, rehearsal.Feeds(ctx, c)...)
	}
	result = slices.DeleteFunc(result, func(check preflight.Check) bool { return follows(check, &found) })
	cause := preflight.Check{Name: "listing", Verdict: preflight.Fail, Text: found.Text()}
	if found.Blocks() {
		return append(result, cause)
	}
	cause.Verdict = preflight.Warn
	rest := *c
	rest.Oracle.Sources = slices.DeleteFunc(slices.Clone(c.Oracle.Sources), func(s config.Source) bool {
		return found.Names(s.Name)
	})
	return append(append(result, cause), rehearsal.Feeds(ctx, &rest)...)
}

// follows reports whether a check only shows a consequence of the finding.
func follows(check preflight.Check, found *listing.Finding) bool {
	switch check.Name {
	case "prices":
		return found.NoQuorum || check.Verdict == preflight.Warn && len(found.Unlisted) > 0
	case "market":
		return found.WrongMarket
	case "order size", "test order":
		return found.NoQuorum
	}
	return false
}
