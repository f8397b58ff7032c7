package listing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// supported has all exchanges that can be price sources.
var supported = []v1alpha1.Exchange{
	v1alpha1.ExchangeBinance, v1alpha1.ExchangeCoinbase, v1alpha1.ExchangeBitstamp, v1alpha1.ExchangeKraken,
}

// Finding describes the exchanges of a manifest that do not list its market. It is zero if none is known.
type Finding struct {
	// Cause is a clause that names them, and Advice is whole sentences.
	Cause, Advice string
	// Unlisted has the exchanges that do not list spec.market.
	Unlisted []v1alpha1.Exchange
	// NoQuorum is true if too few sources are left, and NoCandles if the strategy can't get its candles.
	NoQuorum, NoCandles bool
	// WrongMarket is true if other sources would not help, so the advice is to change spec.market.
	WrongMarket bool
}

// Blocks reports whether the agent can't buy until its manifest is edited.
func (f *Finding) Blocks() bool { return f.NoQuorum || f.NoCandles || f.WrongMarket }

// Names reports whether the price source or exchange of that name does not list spec.market.
func (f *Finding) Names(source string) bool {
	return slices.ContainsFunc(f.Unlisted, func(e v1alpha1.Exchange) bool {
		return strings.EqualFold(string(e), source)
	})
}

// Text returns the cause and the advice.
func (f *Finding) Text() string { return explain.Sentences(f.Cause, f.Advice) }

// survey collects what the exchanges have responded about one agent's market.
type survey struct {
	exchanges Exchanges
	config    *config.Config
	spec      *v1alpha1.TauDaemonSpec
	// candles is the exchange that the strategy's candles come from now, or "".
	candles v1alpha1.Exchange

	asked, listed, unlisted []v1alpha1.Exchange
	// unknown has the name and the error of each other exchange that was asked.
	unknown []string
}

// Diagnose asks the exchanges that c names for prices or candles. It asks the other exchanges only if
// all of those are known not to list the market.
func Diagnose(ctx context.Context, exchanges Exchanges, c *config.Config) Finding {
	s := &survey{exchanges: exchanges, config: c, spec: &c.Resource.Spec}
	named := slices.Clone(s.spec.Oracle.Exchanges)
	if own := c.Strategy.Candles; own != nil {
		s.candles = v1alpha1.Exchange(own.Exchange)
		named = append(named, s.candles)
	}
	s.askAll(ctx, named)
	if len(s.unlisted) == 0 {
		return s.diagnoseSeries(ctx)
	}
	left := without(s.spec.Oracle.Exchanges, s.unlisted)
	lost := len(s.spec.Oracle.Exchanges) - len(left)
	f := Finding{
		NoQuorum:  len(c.Oracle.Sources)-lost < c.Params.Freshness.MinQuorum,
		NoCandles: slices.Contains(s.unlisted, s.candles),
	}
	switch {
	case c.Mode == config.ModeLive && c.Venue.Sandbox == "" && s.venueLacksMarket():
		f.WrongMarket = true
		f.Advice = fmt.Sprintf("Orders go to %s, so set spec.market to a market that it lists.", c.Written.Venue)
	case len(s.unknown) > 0:
		f.Advice = s.noAdviceYet()
	default:
		f.Advice, f.WrongMarket = s.advise(ctx, left, f.Blocks())
	}
	f.Unlisted = s.unlisted
	f.Cause = doNotList(s.unlisted, s.spec.Market)
	return f
}

// askAll asks those of the exchanges that were not asked before, concurrently.
func (s *survey) askAll(ctx context.Context, exchanges []v1alpha1.Exchange) {
	before := len(s.asked)
	var results []*task.Future[error]
	for _, at := range exchanges {
		if !slices.Contains(s.asked, at) {
			s.asked = append(s.asked, at)
			results = append(results, task.Async(func() error { return ask(ctx, s.exchanges, at, s.spec.Market) }))
		}
	}
	for i, at := range s.asked[before:] {
		switch err := results[i].Wait(); {
		case err == nil:
			s.listed = append(s.listed, at)
		case errors.Is(err, oracle.ErrUnknownMarket):
			s.unlisted = append(s.unlisted, at)
		default:
			s.unknown = append(s.unknown, fmt.Sprintf("%s (%v)", at, err))
		}
	}
}

func (s *survey) venueLacksMarket() bool { return slices.Contains(s.unlisted, s.config.Written.Venue) }

// diagnoseSeries looks for an entry of strategy.series whose market is not listed.
func (s *survey) diagnoseSeries(ctx context.Context) Finding {
	if !slices.Contains(s.listed, s.candles) {
		return Finding{}
	}
	for _, series := range s.config.Strategy.Series {
		market := v1alpha1.Market(series.Market)
		if market != s.spec.Market && Lacks(ctx, s.exchanges, s.candles, market) {
			return Finding{
				Cause:     doNotList([]v1alpha1.Exchange{s.candles}, market),
				Advice:    fmt.Sprintf("Change the market of %s in spec.strategy.series.", series.Name),
				NoCandles: true,
			}
		}
	}
	return Finding{}
}

func without(all, some []v1alpha1.Exchange) []v1alpha1.Exchange {
	return slices.DeleteFunc(slices.Clone(all), func(e v1alpha1.Exchange) bool { return slices.Contains(some, e) })
}

func doNotList(exchanges []v1alpha1.Exchange, market v1alpha1.Market) string {
	if len(exchanges) == 1 {
		return fmt.Sprintf("%s does not list %s", exchanges[0], market)
	}
	return fmt.Sprintf("%s do not list %s", inWords(exchanges), market)
}

// inWords returns at least one name as "A, B and C".
func inWords[T ~string](names []T) string {
	last := len(names) - 1
	if last == 0 {
		return string(names[0])
	}
	return withCommas(names[:last]) + " and " + string(names[last])
}

func withCommas[T ~string](names []T) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = string(name)
	}
	return strings.Join(texts, ", ")
}
