package listing_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// exchanges says how each exchange responds about KAS/EUR. One that is missing lists only bitcoin.
type exchanges map[v1alpha1.Exchange]string

func (e exchanges) Ticker(_ context.Context, at v1alpha1.Exchange, market v1alpha1.Market) error {
	listed := strings.HasPrefix(string(market), "BTC/") || market == "KAS/EUR" && e[at] != ""
	switch {
	case e[at] == "down":
		return errors.New("down")
	case e[at] == "denies all" || !listed:
		return oracle.ErrUnknownMarket
	}
	return nil
}

func (e exchanges) Candles(_ context.Context, s *config.CandleSource, count int) (all []candle.Candle, _ error) {
	switch e[v1alpha1.Exchange(s.Exchange)] {
	case "no candles":
		return nil, errors.New("down")
	case "new":
		count = 50
	}
	for i := range int64(count) {
		all = append(all, candle.Candle{MS: i * s.Interval.Milliseconds()})
	}
	return all, nil
}

func TestDiagnose(t *testing.T) {
	const (
		base = "market: KAS/EUR\ntick: {interval: 1h}\nstrategy: {program: {command: [x]}}\n" +
			"economics: {tradeQuantity: '1'}\noracle: {exchanges: [Coinbase, Kraken, Bitstamp]}"
		one = " With a single source there is no second opinion, so one wrong price can cause a buy or trigger a stop."
		two = " With two sources, the agent buys only while both work and agree."
		few = " Kraken serves only 720 candles of 1h, too few for a backtest."

		onlyKraken = "Coinbase and Bitstamp do not list KAS/EUR. Set `exchanges: [Kraken]` in spec.oracle."
		noCoinbase = "Coinbase does not list KAS/EUR. "
		none       = "Coinbase, Kraken and Bitstamp do not list KAS/EUR. "
		check      = " Check the network, the exchange's status page, and that it serves your country."
		us         = "venue: {binance: {environment: US, secretRef: {name: binance}}}"
	)
	for name, c := range map[string]struct {
		spec      string
		exchanges exchanges
		blocks    bool
		want      string
	}{
		"only Kraken": {"", exchanges{"Kraken": "lists", "Binance": "lists"}, true, onlyKraken + one + few},
		"a longer history comes first": {"", exchanges{"Kraken": "lists", "Bitstamp": "lists"}, true,
			noCoinbase + "Set `exchanges: [Bitstamp, Kraken]` in spec.oracle." + two},
		"candles that were not seen": {"", exchanges{"Kraken": "lists", "Bitstamp": "no candles"}, true,
			noCoinbase + "Set `exchanges: [Kraken, Bitstamp]` in spec.oracle." + two + few},
		"a quorum is left": {"", exchanges{"Kraken": "lists", "Coinbase": "lists"}, false,
			"Bitstamp does not list KAS/EUR. Set `exchanges: [Coinbase, Kraken]` in spec.oracle." + two},
		"a new listing elsewhere": {"", exchanges{"Binance": "new"}, true,
			"Coinbase, Kraken and Bitstamp do not list KAS/EUR. Set `exchanges: [Binance]` in spec.oracle." + one +
				" Binance serves only 50 candles of 1h, too few for a backtest."},
		"a Live market that the venue lacks": {
			configtest.Live + "venue: {kraken: {secretRef: {name: kraken}}}",
			exchanges{"Coinbase": "lists", "Bitstamp": "lists"}, true,
			"Kraken does not list KAS/EUR. Orders go to Kraken, so set spec.market to a market that it lists."},
		"a typo": {"", exchanges{}, true,
			"Coinbase, Kraken, Bitstamp and Binance do not list KAS/EUR. Check the spelling of spec.market."},
		"a quorum and candles in the manifest": {
			"oracle: {minQuorum: 2}\nstrategy: {candles: Coinbase}", exchanges{"Kraken": "lists"}, true,
			onlyKraken + " Remove any minQuorum there. Set `candles: Kraken` in spec.strategy." + one + few},
		"an interval that Kraken lacks": {"tick: {interval: 6h}", exchanges{"Kraken": "lists"}, true,
			onlyKraken + " Set `interval: 1h` in spec.tick. Kraken has no candles of 6h." + one + few},
		"a series": {"strategy: {series: [{name: sui, market: SUI/EUR}]}",
			exchanges{"Kraken": "lists", "Coinbase": "lists", "Bitstamp": "lists"}, true,
			"Coinbase does not list SUI/EUR. Change the market of sui in spec.strategy.series."},
		"outages": {"", exchanges{"Kraken": "lists", "Coinbase": "denies all", "Bitstamp": "down"}, false, ""},
		"an outage beside an unlisted source": {"", exchanges{"Kraken": "lists", "Bitstamp": "down"}, true,
			noCoinbase + "Which sources to use instead is not known yet, because there is no price from " +
				"Bitstamp (down)." + check},
		"no answer from the last exchange": {"", exchanges{"Binance": "down"}, true,
			none + "Which sources to use instead is not known yet, because there is no price from " +
				"Binance (down)." + check},
		"Binance is no source in the USA": {us, exchanges{"Binance": "lists"}, true,
			"Coinbase, Kraken, Bitstamp and Binance.US do not list KAS/EUR. Check the spelling of spec.market."},
		"only Binance.US": {us, exchanges{"Binance": "down", "Binance.US": "lists"}, true,
			none + "Binance.US lists it, so replace the exchanges in spec.oracle with `sources: [{name: binance-us, " +
				"http: {url: 'https://api.binance.us/api/v3/ticker/bookTicker?symbol=KASEUR', " +
				"bid: $.bidPrice, ask: $.askPrice}}]`." + one +
				" The strategy's bars are then made from that source, with no history for a warm-up or a backtest."},
	} {
		t.Run(name, func(t *testing.T) {
			found := listing.Diagnose(t.Context(), c.exchanges, configtest.New(t, config.Machine{}, base, c.spec))
			if diff := cmp.Diff(c.want, found.Text()); diff != "" {
				t.Error(diff)
			}
			if found.Blocks() != c.blocks {
				t.Errorf("want blocks=%v, got %+v", c.blocks, found)
			}
		})
	}
}
