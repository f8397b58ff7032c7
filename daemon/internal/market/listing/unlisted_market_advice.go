package listing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

const (
	// sampleCandles is how many candles are read to judge a history. It is all that Kraken serves.
	sampleCandles = 720
	day           = 24 * time.Hour
	// backtestSpan is the period that taud download fetches by default.
	backtestSpan = 365 * day
)

// candleChoice is an exchange that was seen to serve the strategy's candles. It is zero for a strategy
// that gets none.
type candleChoice struct {
	exchange v1alpha1.Exchange
	interval time.Duration
	// note is a clause on a short history, or "".
	note string
}

// advise returns Finding.Advice and Finding.WrongMarket. sources are the entries of oracle.exchanges
// that list the market, and blocked is true if the agent can't buy with them.
func (s *survey) advise(ctx context.Context, sources []v1alpha1.Exchange, blocked bool) (_ string, wrongMarket bool) {
	if len(s.listed) == 0 && blocked {
		s.askAll(ctx, s.alternatives())
		if len(s.listed) == 0 && len(s.spec.Oracle.Sources) == 0 {
			return s.adviseWithoutSources(ctx)
		}
	}
	if len(sources) == 0 && len(s.spec.Oracle.Exchanges) > 0 {
		sources = s.listed
	}
	candles, err := s.chooseCandles(ctx)
	if err != nil {
		return explain.Sentences(err.Error()), false
	}
	if !s.config.Written.Candles && slices.Contains(sources, candles.exchange) {
		first := []v1alpha1.Exchange{candles.exchange} // The first entry supplies the candles.
		sources = slices.Concat(first, without(sources, first))
	}
	clauses := append(s.edits(sources, candles), s.cost(sources), candles.note)
	if s.venueLacksMarket() {
		clauses = append(clauses, fmt.Sprintf("for real money, this market needs another spec.venue than %s",
			s.config.Written.Venue))
	}
	return explain.Sentences(clauses...), false
}

// alternatives returns the exchanges that may be advised. Binance does not serve the USA.
func (s *survey) alternatives() []v1alpha1.Exchange {
	if s.config.Written.Venue == config.BinanceUS {
		return without(supported, []v1alpha1.Exchange{v1alpha1.ExchangeBinance})
	}
	return supported
}

// adviseWithoutSources is advise for a market that none of the alternatives is known to list.
func (s *survey) adviseWithoutSources(ctx context.Context) (_ string, wrongMarket bool) {
	if s.config.Written.Venue == config.BinanceUS {
		s.askAll(ctx, []v1alpha1.Exchange{config.BinanceUS})
	}
	switch {
	case slices.Contains(s.listed, config.BinanceUS):
		return s.adviseBinanceUS(), false
	case len(s.unknown) > 0:
		return s.noAdviceYet(), false
	}
	return "Check the spelling of spec.market.", true
}

// adviseBinanceUS returns the edits that make the ticker of Binance.US the only source.
func (s *survey) adviseBinanceUS() string {
	ticker := config.Ticker(config.BinanceUS, s.spec.Market)
	clauses := []string{fmt.Sprintf("Binance.US lists it, so replace the exchanges in spec.oracle%s with "+
		"`sources: [{name: binance-us, http: {url: '%s', bid: %s, ask: %s}}]`",
		s.ofAgent(), ticker.URL, ticker.Bid, ticker.Ask)}
	if s.config.Written.Quorum {
		clauses = append(clauses, "remove any minQuorum there")
	}
	if s.candles != "" && s.config.Written.Candles {
		clauses = append(clauses, "set `candles: Sampled` in spec.strategy")
	}
	clauses = append(clauses, s.cost(s.listed))
	if s.candles != "" {
		clauses = append(clauses, "the strategy's bars are then made from that source, "+
			"with no history for a warm-up or a backtest")
	}
	return explain.Sentences(clauses...)
}

// noAdviceYet names the exchanges that gave no answer.
func (s *survey) noAdviceYet() string {
	return fmt.Sprintf("Which sources to use instead is not known yet, because there is no price from %s. "+
		"Check the network, the exchange's status page, and that it serves your country.", inWords(s.unknown))
}

// ofAgent names the agent if its file has several.
func (s *survey) ofAgent() string {
	if len(s.config.Portfolio) > 1 {
		return " of the agent " + s.config.Resource.Name
	}
	return ""
}

// edits returns a clause for each line of the manifest that must change.
func (s *survey) edits(sources []v1alpha1.Exchange, candles candleChoice) (clauses []string) {
	c := s.config
	set := func(block, line string) {
		clauses = append(clauses, fmt.Sprintf("set `%s` in spec.%s%s", line, block, s.ofAgent()))
	}
	if !slices.Equal(sources, s.spec.Oracle.Exchanges) {
		set("oracle", "exchanges: ["+withCommas(sources)+"]")
	}
	// A pod's manifest always has a quorum, so the user's own may have none.
	if c.Written.Quorum && c.Params.Freshness.MinQuorum > max(len(sources)+len(s.spec.Oracle.Sources), 1) {
		clauses = append(clauses, "remove any minQuorum there")
	}
	if c.Written.Candles && candles.exchange != s.candles {
		set("strategy", "candles: "+string(candles.exchange))
	}
	if candles.interval != 0 && candles.interval != c.Tick.Interval {
		set("tick", "interval: "+intervalText(candles.interval))
		clauses = append(clauses, fmt.Sprintf("%s has no candles of %s", candles.exchange,
			intervalText(c.Tick.Interval)))
	}
	return clauses
}

func intervalText(interval time.Duration) string {
	if interval < time.Hour {
		return fmt.Sprintf("%dm", interval/time.Minute)
	}
	return fmt.Sprintf("%dh", interval/time.Hour)
}

// cost returns a clause on the risk of having only these exchanges and oracle.sources, or "".
func (s *survey) cost(sources []v1alpha1.Exchange) string {
	needsOne := s.config.Written.Quorum && s.config.Params.Freshness.MinQuorum == 1
	switch count := len(sources) + len(s.spec.Oracle.Sources); {
	case count == 1:
		return "with a single source there is no second opinion, so one wrong price can cause a buy or trigger a stop"
	case count == 2 && !needsOne:
		return "with two sources, the agent buys only while both work and agree"
	}
	return ""
}

// chooseCandles keeps the strategy's candles if their exchange lists the market. Otherwise it takes
// the best exchange that serves them.
func (s *survey) chooseCandles(ctx context.Context) (choice candleChoice, err error) {
	switch {
	case s.candles == "":
		return choice, nil
	case len(s.listed) == 0:
		return candleChoice{
			exchange: v1alpha1.Exchange(v1alpha1.CandlesSampled),
			note:     "the strategy's bars are then made from your own sources, with no history for a backtest",
		}, nil
	case slices.Contains(s.listed, s.candles):
		return s.tryCandles(ctx, s.candles)
	}
	byRank := func(a, b v1alpha1.Exchange) int { return s.rank(a) - s.rank(b) }
	for _, at := range slices.SortedStableFunc(slices.Values(s.listed), byRank) {
		if choice, err = s.tryCandles(ctx, at); err == nil {
			break
		}
	}
	return choice, err
}

// rank is lower for a better source of candles. Another interval changes the strategy, and Kraken's
// short history only limits a backtest.
func (s *survey) rank(at v1alpha1.Exchange) int {
	switch {
	case agentspec.CheckCandleInterval(at, s.config.Tick.Interval) != nil:
		return 2
	case at == v1alpha1.ExchangeKraken:
		return 1
	}
	return 0
}

// tryCandles reads the strategy's candles and each of its series at an exchange.
func (s *survey) tryCandles(ctx context.Context, at v1alpha1.Exchange) (candleChoice, error) {
	const unread = "which sources to use instead is not known yet, because %s serves no candles of %s (%w)"
	choice := candleChoice{exchange: at, interval: agentspec.SourceInterval(at, s.config.Tick.Interval)}
	source, err := config.NewCandleSource(string(at), s.spec.Market, choice.interval)
	if err != nil {
		return choice, err
	}
	candles, err := s.exchanges.Candles(ctx, source, sampleCandles)
	if err != nil {
		return choice, fmt.Errorf(unread, at, source.Market, err)
	}
	span := time.Duration(candles[len(candles)-1].MS-candles[0].MS)*time.Millisecond + choice.interval
	choice.note = historyNote(at, len(candles), span, choice.interval)
	all, err := s.config.SeriesAt(source)
	for _, series := range all {
		if _, err := s.exchanges.Candles(ctx, series.Source, sampleCandles); err != nil {
			return choice, fmt.Errorf(unread, at, series.Market, err)
		}
	}
	return choice, err
}

// historyNote returns candleChoice.note for a sample of count candles that cover span.
func historyNote(at v1alpha1.Exchange, count int, span, interval time.Duration) string {
	hasEarlier := at != v1alpha1.ExchangeKraken && span > sampleCandles*interval*9/10 // allows for gaps
	switch {
	case hasEarlier:
		return ""
	case span < backtestSpan:
		return fmt.Sprintf("%s serves only %d candles of %s, too few for a backtest",
			at, count, intervalText(interval))
	}
	return fmt.Sprintf("%s serves only %d candles, too few for a backtest of more than %d days", at, count, span/day)
}
