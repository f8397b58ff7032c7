package strategy

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// krakenNames are Kraken's own names for assets.
var krakenNames = map[string]string{"BTC": "XBT", "XBT": "BTC", "DOGE": "XDG", "XDG": "DOGE"}

var withoutSeparators = strings.NewReplacer("/", "", "-", "", "_", "", " ", "")

// NamesMarket reports whether name, as a sender spells it, is market, which has the form BASE/QUOTE.
// ETHUSD, KRAKEN:ETHUSD, eth-usd and XETHZUSD all name ETH/USD. ETHUSDT does not, and nor does a
// perpetual such as ETHUSD.P or ETH/USD:USD.
func NamesMarket(name, market string) bool {
	name = strings.ToUpper(strings.TrimSpace(name))
	market = strings.ToUpper(market)
	if name == market {
		return true
	}
	if exchange, symbol, found := strings.Cut(name, ":"); found && !strings.Contains(exchange, "/") {
		name = symbol
	}
	name = withoutSeparators.Replace(name)
	base, quote, _ := strings.Cut(market, "/")
	for _, b := range []string{base, cmp.Or(krakenNames[base], base)} {
		for _, q := range []string{quote, cmp.Or(krakenNames[quote], quote)} {
			if name == withoutSeparators.Replace(b+q) || name == "X"+b+"Z"+q || name == "X"+b+"X"+q {
				return true
			}
		}
	}
	return false
}

// marketForm matches what could be a market's name, unlike a placeholder such as {{ticker}} or a sentence.
var marketForm = regexp.MustCompile(`^[\pL\pN]+( ?[-/:._] ?[\pL\pN]+)*( [\pL\pN]+)?!?$`)

// noMarkets are the words that a sender writes for a missing value, or for a kind of market.
var noMarkets = []string{
	"N/A", "NA", "NAN", "NIL", "NONE", "NULL", "UNDEFINED", "UNKNOWN", "MARKET", "PAIR", "SYMBOL", "TICKER",
	"SPOT", "CRYPTO",
}

// namesOtherMarket reports whether name is that of a market, but not of market. The market's own base
// asset, such as ETH for ETH/USD, names no other one.
func namesOtherMarket(name, market string) bool {
	name = strings.ToUpper(strings.TrimSpace(name))
	isName := marketForm.MatchString(name) && strings.ContainsFunc(name, unicode.IsLetter) &&
		!slices.Contains(noMarkets, name)
	_, quote, _ := strings.Cut(market, "/")
	return isName && !NamesMarket(name, market) && !NamesMarket(name+quote, market)
}
