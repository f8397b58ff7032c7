package rehearsal

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/stream"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

// StreamCheck is the name of the check of a price stream.
const StreamCheck = "stream"

// feedTimeout bounds the check of one stream, or of one source of candles.
const feedTimeout = 10 * time.Second

// Feeds opens each price stream and reads each source of candles. A stream's failure is only a
// warning, because the daemon then polls.
func Feeds(ctx context.Context, c *config.Config) (result preflight.Result) {
	for _, source := range c.Oracle.Sources {
		if source.Stream == nil {
			continue
		}
		check := preflight.Check{Name: StreamCheck, Verdict: preflight.Pass, Text: source.Name + " sent a price"}
		if err := awaitQuote(ctx, &source); err != nil {
			check.Verdict = preflight.Warn
			check.Text = fmt.Sprintf("%s sent no price (%v), so it would be polled and stops would react later; "+
				"check that the network allows WebSockets", source.Name, err)
		}
		result = append(result, check)
	}
	return slices.AppendSeq(result, Candles(ctx, c))
}

// Candles reads the strategy's sources of candles one after the other, and yields a check of each.
func Candles(ctx context.Context, c *config.Config) iter.Seq[preflight.Check] {
	const ownField = "spec.oracle.exchanges (or spec.strategy.candles, if you set that)"
	return func(yield func(preflight.Check) bool) {
		if own := c.Strategy.Candles; own != nil && !yield(readCandles(ctx, own, ownField)) {
			return
		}
		for _, series := range c.Strategy.Series {
			if !yield(readCandles(ctx, series.Source, "the series "+series.Name)) {
				return
			}
		}
	}
}

func awaitQuote(ctx context.Context, s *config.Source) error {
	client, err := stream.New(s.Name, s.Stream.Exchange, s.Stream.URL, s.Stream.Market)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, feedTimeout)
	defer cancel()
	quoted := false
	ended := client.Listen(ctx, func(_ guard.Quote, f *remote.Failure) {
		if f == nil {
			quoted = true
			cancel()
		}
	})
	switch {
	case quoted:
		return nil
	case ended != nil && ctx.Err() == nil: // otherwise we have closed it
		return ended
	}
	return fmt.Errorf("none within %v", feedTimeout)
}

func readCandles(ctx context.Context, s *config.CandleSource, field string) preflight.Check {
	ctx, cancel := context.WithTimeout(ctx, feedTimeout)
	defer cancel()
	check := preflight.Check{Name: "candles", Verdict: preflight.Pass, Text: s.Exchange + " serves " + s.Symbol}
	if _, err := exchange.NewClient(s).Latest(ctx, time.Now(), 100); err != nil {
		check.Verdict = preflight.Fail
		check.Text = fmt.Sprintf("the candles of %s at %s can't be read (%v); check %s and the network",
			s.Market, s.Exchange, err, field)
	}
	return check
}
