package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/check"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// portfolioFlags are the flags of taud init that apply to every template.
type portfolioFlags struct {
	markets []string
	venue   string
	// capital and perDay are sums for the whole file, or 0 without their flag.
	capital, perDay fixed.Value
}

func (f *portfolioFlags) register(c *cobra.Command) {
	c.Flags().StringSliceVar(&f.markets, "markets", nil,
		"write an agent for each of these, such as BTC/USD,ETH/USD")
	c.Flags().StringVar(&f.venue, "venue", "", venueChoices+" (default: kraken, but for USDT and USDC binance, "+
		"which does not serve the USA, nor reportedly the EU)")
	c.Flags().String("capital", "",
		"the money to trade with, split equally between the markets; the default loss limits grow with it")
	c.Flags().String("max-loss-per-day", "",
		"the loss limit for any 24 hours, split equally between the markets; the total loss limit becomes five times "+
			"this, but at most the capital")
}

// parse validates the flags, and reads the amounts.
func (f *portfolioFlags) parse(c *cobra.Command) error {
	var errs [3]error
	if c.Flags().Changed("markets") {
		errs[0] = checkMarkets(f.markets)
	}
	if f.venue != "" && f.markets == nil && !c.Flags().Changed("market") {
		f.markets = []string{"BTC/USD"}
		if f.venue == "binance" {
			f.markets = []string{"BTC/USDT"}
		}
	}
	f.capital, errs[1] = positiveAmount(c, "capital")
	f.perDay, errs[2] = positiveAmount(c, "max-loss-per-day")
	return errors.Join(errs[:]...)
}

// positiveAmount returns the value of a flag, or 0 if it was not given.
func positiveAmount(c *cobra.Command, name string) (fixed.Value, error) {
	flag := c.Flag(name)
	if !flag.Changed {
		return 0, nil
	}
	amount, err := fixed.Parse(flag.Value.String())
	if err != nil || amount <= 0 {
		return 0, fmt.Errorf("--%s: expected an amount above 0, such as 1000 or 12.50, found %q", name, flag.Value)
	}
	return amount, nil
}

// startingVenue is the exchange that taud init chooses for a market.
type startingVenue struct {
	// spec is the value of spec.venue.
	spec string
	// sources are exchanges that have markets in the quote currency. Kraken is never the first,
	// because it serves too few candles for a backtest.
	sources string
	// feeBps is the taker fee of the lowest tier.
	feeBps int
}

const venueChoices = "binance, binance-us or kraken"

// venueFor returns the exchange that --venue names, or else the usual one for the market's
// currency.
func (f *portfolioFlags) venueFor(market string) (startingVenue, error) {
	_, quote, _ := strings.Cut(market, "/")
	usual := "kraken"
	sources := "[Coinbase, Kraken, Bitstamp]" // these serve the countries that Binance does not
	withBinance := "[Binance, Kraken, Coinbase]"
	switch quote {
	case "USDT":
		usual = "binance"
	case "USDC":
		usual = "binance"
		sources = "[Bitstamp, Kraken]"
		withBinance = "[Binance, Kraken, Bitstamp]"
	}
	switch cmp.Or(f.venue, usual) {
	case "kraken":
		return startingVenue{"{kraken: {secretRef: {name: kraken}}}", sources, 80}, nil
	case "binance-us":
		return startingVenue{"{binance: {environment: US, secretRef: {name: binance}}}", sources, 2}, nil
	case "binance":
		if quote == "USD" {
			return startingVenue{}, fmt.Errorf("--venue binance: expected a market such as BTC/USDT, found %s; "+
				"for USD, choose binance-us or kraken", market)
		}
		return startingVenue{"{binance: {secretRef: {name: binance}}}", withBinance, 10}, nil
	}
	return startingVenue{}, fmt.Errorf("--venue: expected %s, found %q", venueChoices, f.venue)
}

// setIn returns a template with this venue, its fees and its price sources.
func (v startingVenue) setIn(text []byte) []byte {
	text = withSetting(text, "venue", v.spec)
	text = withSetting(text, "exchanges", v.sources)
	text = withSetting(text, "feeBpsBuy", strconv.Itoa(v.feeBps))
	return withSetting(text, "feeBpsSell", strconv.Itoa(v.feeBps))
}

// pace sets the example strategy's candle interval to suit the venue's fees. The strategy trades
// about once in 90 candles. Each interval is the shortest at which a year's fees are less than a
// third of the total loss limit. The cooldown lasts five candles.
func (v startingVenue) pace(text []byte) []byte {
	switch {
	case v.feeBps <= 5:
		return withSetting(text, "interval", "1h")
	case v.feeBps <= 20:
		text = withSetting(text, "cooldown", "20h")
		return withSetting(text, "interval", "4h")
	}
	// Coins often move 5 % in a day, so the template's stops would end nearly every trade.
	text = withSetting(text, "stopLossBps", "1000")
	text = withSetting(text, "trailingStopBps", "1500")
	text = withSetting(text, "cooldown", "5d")
	return withSetting(text, "interval", "24h")
}

// withSetting replaces the value on a key's line. Unlike a YAML encoder, it keeps the layout.
func withSetting(text []byte, key, value string) []byte {
	line := regexp.MustCompile(`(?m)^( +` + key + `: ).*?( +#.*)?$`)
	return line.ReplaceAll(text, []byte("${1}"+value+"${2}"))
}

// resourceOf returns a template with the flags' markets, each with an equal share of the amounts.
// Shares are rounded down, to cents unless the currency is a coin. It also returns the name of the
// first agent.
func (f *portfolioFlags) resourceOf(text []byte) (_ []byte, firstAgent string, _ error) {
	var template struct {
		Metadata struct{ Name string }
		Spec     struct {
			Market    string
			Economics struct{ Capital fixed.Value }
			Risk      struct {
				PerDay      fixed.Value `yaml:"maxLossPerDay"`
				Total       fixed.Value `yaml:"maxTotalLoss"`
				DrawdownBps int64       `yaml:"maxDrawdownBps"`
			}
		}
	}
	if err := yaml.Unmarshal(text, &template); err != nil {
		return nil, "", err
	}
	spec := template.Spec
	sums, err := f.scaled(check.Stakes{Capital: spec.Economics.Capital, PerDay: spec.Risk.PerDay,
		Total: spec.Risk.Total})
	if err != nil {
		return nil, "", err
	}
	markets := f.markets
	if markets == nil {
		markets = []string{spec.Market}
	}
	step := fixed.One
	for range explain.UnitsOf(markets[0]).Decimals() {
		step /= 10
	}
	shares := map[string]fixed.Value{}
	var comment strings.Builder
	for _, amount := range []struct {
		key, flag string
		sum       fixed.Value
	}{
		{"capital", "capital", sums.Capital},
		{"maxLossPerDay", "max-loss-per-day", sums.PerDay},
		{"maxTotalLoss", "max-loss-per-day", sums.Total},
	} {
		share := amount.sum / fixed.Value(len(markets)) / step * step
		if share == 0 {
			return nil, "", fmt.Errorf("--%s: expected at least %s for each market, found %s for %d",
				amount.flag, step, amount.sum, len(markets))
		}
		text = withSetting(text, amount.key, strconv.Quote(share.String()))
		shares[amount.key] = share
		fmt.Fprintf(&comment, "#   %s: %s for the portfolio, %s for each market\n", amount.key, amount.sum, share)
	}
	// The template's drawdown limit must not stop the agent before the limit that the user chose.
	totalBps, _ := fixed.MulDiv(shares["maxTotalLoss"], fixed.BpsScale, shares["capital"], fixed.Ceil) // at most 100 %
	text = withSetting(text, "maxDrawdownBps", strconv.FormatInt(max(int64(totalBps), spec.Risk.DrawdownBps), 10))
	firstAgent = template.Metadata.Name
	if f.markets != nil {
		firstAgent = agentNameFor(f.markets[0])
	}
	text, err = forMarkets(withObjectsOf(text, firstAgent), f.markets, comment.String())
	return text, firstAgent, err
}

// scaled returns the file's capital and loss limits. A limit without a flag is scaled in the
// template's proportion.
func (f *portfolioFlags) scaled(template check.Stakes) (sums check.Stakes, err error) {
	sums.Capital = cmp.Or(f.capital, template.Capital)
	sums.PerDay, err = fixed.MulDiv(sums.Capital, template.PerDay, template.Capital, fixed.Floor)
	if err != nil {
		return sums, fmt.Errorf("--capital: %s: %w", sums.Capital, err)
	}
	sums.PerDay = cmp.Or(f.perDay, sums.PerDay)
	if sums.PerDay > sums.Capital {
		return sums, fmt.Errorf("--max-loss-per-day: expected at most the --capital of %s, found %s",
			sums.Capital, sums.PerDay)
	}
	sums.Total, err = fixed.MulDiv(sums.PerDay, template.Total, template.PerDay, fixed.Floor)
	if err != nil {
		return sums, fmt.Errorf("--max-loss-per-day: %s: %w", sums.PerDay, err)
	}
	sums.Total = min(sums.Total, sums.Capital)
	return sums, nil
}
