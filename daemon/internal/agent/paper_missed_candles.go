package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// This file fetches the candles that the paper venue's stop order has missed. A sale on paper waits for them, so
// the time for that is short.

const (
	// missedCandlesTime bounds all requests for one gap, and exchangeCandlesTime those to one exchange.
	missedCandlesTime   = 30 * time.Second
	exchangeCandlesTime = 8 * time.Second
	// missedCandlesPause is the time before the second round. A network that has just returned may still fail.
	missedCandlesPause = 3 * time.Second
	// mostMissedCandles is a little less than what Kraken keeps of each length.
	mostMissedCandles = 700
)

// missedCandleLengths are served by every exchange.
var missedCandleLengths = []time.Duration{time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 24 * time.Hour}

// MissedCandleExchanges returns the exchanges that are asked for the candles, in order. The one that the agent
// would trade at comes first.
func MissedCandleExchanges(c *config.Config) []string {
	names := slices.Clone(c.Exchanges)
	if own := string(c.Written.Venue); own != "" && c.Written.Venue != config.BinanceUS {
		names = append([]string{own}, slices.DeleteFunc(names, func(name string) bool { return name == own })...)
	}
	return names
}

// missedCandles returns paper.Config.Candles for an agent.
func missedCandles(c *config.Config, log logr.Logger) func(paper.Missed) []paper.Candle {
	market := v1alpha1.Market(c.Venue.Symbol())
	names := MissedCandleExchanges(c)
	return func(gap paper.Missed) []paper.Candle {
		if len(names) == 0 {
			return nil
		}
		ctx, cancel := context.WithTimeout(context.Background(), missedCandlesTime)
		defer cancel()
		candles, err := firstServed(ctx, names, market, gap.From, gap.To)
		if err != nil && ctx.Err() == nil {
			time.Sleep(missedCandlesPause)
			candles, err = firstServed(ctx, names, market, gap.From, gap.To)
		}
		if err != nil {
			logging.Warn(log, "no exchange served the candles that the stop order on paper has missed: "+err.Error())
			return nil
		}
		return withExactFall(candles, gap, func(from, to time.Time) ([]paper.Candle, error) {
			return firstServed(ctx, names, market, from, to)
		})
	}
}

// withExactFall replaces the first long candles that reach the trigger with candles of a minute, if an exchange
// still has those. They show how and when the price fell. Two are replaced, because the low of the very first
// candle may be older than the stop order.
//
// Any other candle stays if its minutes lack the fall. They may be another exchange's, or cover only its end.
func withExactFall(
	candles []paper.Candle, gap paper.Missed, minutesOf func(from, to time.Time) ([]paper.Candle, error),
) (exact []paper.Candle) {
	falls := func(c paper.Candle) bool { return c.Low <= gap.Trigger }
	left := 2
	for _, c := range candles {
		from := time.UnixMilli(max(c.FromMS, gap.From.UnixMilli()))
		if left > 0 && falls(c) && c.ToMS-c.FromMS > time.Minute.Milliseconds() {
			left--
			minutes, err := minutesOf(from, time.UnixMilli(c.ToMS))
			if err == nil && (c.FromMS < gap.From.UnixMilli() || slices.ContainsFunc(minutes, falls)) {
				exact = append(exact, minutes...)
				continue
			}
		}
		exact = append(exact, c)
	}
	return exact
}

// firstServed returns the candles of the first exchange that serves them.
func firstServed(
	ctx context.Context, names []string, market v1alpha1.Market, from, to time.Time,
) (_ []paper.Candle, failures error) {
	for _, name := range names {
		candles, err := candlesBetween(ctx, name, market, from, to)
		if err == nil {
			return candles, nil
		}
		failures = errors.Join(failures, fmt.Errorf("%s: %w", name, err))
	}
	return nil, failures
}

// candlesBetween returns an exchange's closed candles that end after from, oldest first. They are as short as
// mostMissedCandles allows. Long candles close up to a day before to, so shorter ones follow them.
func candlesBetween(
	ctx context.Context, name string, market v1alpha1.Market, from, to time.Time,
) (all []paper.Candle, _ error) {
	ctx, cancel := context.WithTimeout(ctx, exchangeCandlesTime)
	defer cancel()
	for i, length := range slices.Backward(missedCandleLengths) {
		if i > 0 && to.Sub(from) <= mostMissedCandles*missedCandleLengths[i-1] {
			continue
		}
		source, err := config.NewCandleSource(name, market, length)
		if err != nil {
			return nil, err
		}
		closed, err := exchange.NewClient(source).Latest(ctx, to, min(int(to.Sub(from)/length)+1, mostMissedCandles+1))
		if err != nil {
			return nil, err
		}
		for _, c := range closed {
			if end := time.UnixMilli(c.MS).Add(length); end.After(from) {
				all = append(all, paper.Candle{
					FromMS: c.MS, ToMS: end.UnixMilli(), Open: c.Open, High: c.High, Low: c.Low, Close: c.Close,
				})
				from = end
			}
		}
	}
	if len(all) == 0 {
		return nil, errors.New("expected a candle that has closed during the gap, found none")
	}
	return all, nil
}
