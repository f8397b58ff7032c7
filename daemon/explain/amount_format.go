package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Units are the currencies of a market. The zero value shows bare numbers. A method that takes a
// decimal returns any other text, such as "unknown", as is.
type Units struct {
	Base, Quote string
	// TickMS is the time between two ticks in milliseconds, or 0 if it is unknown.
	TickMS int64
	// Freshness has the limits of the price sources, or is nil if they are unknown.
	Freshness *guard.FreshnessLimits
}

// UnitsOf returns the currencies of BASE/QUOTE. market may be "".
func UnitsOf(market string) Units {
	base, quote, _ := strings.Cut(market, "/")
	return Units{Base: base, Quote: quote}
}

// UnitsAt returns the currencies, the tick interval and the limits of the price sources of a boot record.
func UnitsAt(b *core.Boot) Units {
	u := UnitsOf(b.Symbol)
	u.TickMS = b.IntervalMS
	u.Freshness = &b.Params.Freshness
	return u
}

// Span returns the time that some ticks take, such as "5 minutes". Without TickMS it counts the ticks.
func (u Units) Span(ticks uint64) string {
	if u.TickMS == 0 {
		return Ticks(ticks)
	}
	return Duration(int64(ticks) * u.TickMS)
}

// SlowTicks reports whether whole ticks are too coarse for a remaining time.
func (u Units) SlowTicks() bool { return u.TickMS > 60_000 }

// timeLeft is Span for a countdown. A tick's record does not show how much of its interval has
// passed.
func (u Units) timeLeft(ticks uint64) string {
	if u.SlowTicks() {
		return "at most " + u.Span(ticks)
	}
	return u.Span(ticks)
}

// Duration rounds milliseconds up to one unit of time, such as "90 seconds" or "1 day".
func Duration(ms int64) string {
	for _, unit := range []struct {
		name string
		ms   int64
	}{{"day", 86_400_000}, {"hour", 3_600_000}, {"minute", 60_000}, {"second", 1000}} {
		switch {
		case ms == unit.ms:
			return "1 " + unit.name
		case ms > unit.ms && ms%unit.ms == 0, ms >= 5*unit.ms:
			return fmt.Sprintf("%d %ss", (ms+unit.ms-1)/unit.ms, unit.name)
		}
	}
	return seconds(ms)
}

// Quantity formats a decimal in the base currency, such as "0.25 ETH".
func (u Units) Quantity(decimal string) string { return format(decimal, u.quantity) }

// Price formats a price, such as "0.123457 USD".
func (u Units) Price(decimal string) string { return format(decimal, u.price) }

// Money formats a sum in the quote currency with its usual decimals, such as "-0.60 USD" or
// "0.00123 BTC". A whole sum has none, as in "30 USD".
func (u Units) Money(decimal string) string { return format(decimal, u.money) }

// Bare returns a formatted amount without its quote currency, for a column or a sentence that names it once.
func (u Units) Bare(text string) string { return strings.TrimSuffix(text, " "+u.Quote) }

// Decimals returns the most decimals that Money shows.
func (u Units) Decimals() int {
	_, decimals, _ := strings.Cut(u.smallestCoin(0).String(), ".")
	return len(decimals)
}

// PnL is Money with a sign, such as "+61.40 USD".
func (u Units) PnL(decimal string) string {
	if v, err := fixed.Parse(decimal); err == nil && v > 0 {
		return "+" + u.money(v)
	}
	return u.Money(decimal)
}

func format(decimal string, as func(fixed.Value) string) string {
	if v, err := fixed.Parse(decimal); err == nil {
		return as(v)
	}
	return decimal
}

func (u Units) quantity(v fixed.Value) string { return strings.TrimSpace(amount(v) + " " + u.Base) }

func (u Units) price(v fixed.Value) string {
	text := amount(v)
	if _, decimals, _ := strings.Cut(text, "."); len(decimals) == 1 && u.smallestCoin(0) == cent {
		text += "0"
	}
	return strings.TrimSpace(text + " " + u.Quote)
}

func (u Units) money(v fixed.Value) string {
	unit := u.smallestCoin(v)
	units := v/unit + v%unit/(unit/2)
	if unit != cent {
		most := math.MaxInt64 / unit
		return u.price(max(-most, min(units, most)) * unit)
	}
	cents := max(units, -units)
	text := amount(cents / 100 * fixed.One)
	if v < 0 {
		text = "-" + text
	}
	if cents%100 != 0 || cents == 0 && v != 0 { // a tiny sum must not pass for none
		text += fmt.Sprintf(".%02d", int64(cents%100))
	}
	return strings.TrimSpace(text + " " + u.Quote)
}

const (
	cent    = fixed.One / 100
	satoshi = fixed.One / 100_000_000
)

// withCents lists the currencies that have cents, besides those named after the dollar or the euro.
var withCents = strings.Fields("AED ARS AUD BRL CAD CHF COP CZK DAI GBP MXN NZD PLN RON TRY UAH ZAR")

// smallestCoin returns the unit that the amount v is rounded to. An unlisted currency gets 8
// decimals, like BTC. If the currency is not set, amounts of 1 or more get cents.
func (u Units) smallestCoin(v fixed.Value) fixed.Value {
	switch q := u.Quote; {
	case q == "JPY", q == "KRW", q == "IDR":
		return fixed.One
	case strings.Contains(q, "USD"), strings.Contains(q, "EUR"), slices.Contains(withCents, q),
		q == "" && max(v, -v) >= fixed.One:
		return cent
	}
	return satoshi
}

// Share returns OfCapital in parentheses, as a clause to append.
func Share(part, capital string) string {
	if text := OfCapital(part, capital); text != "" {
		return " (" + text + ")"
	}
	return ""
}

// OfCapital returns the size of a gain or a loss, such as "5.8 % of the capital". It is empty if that
// rounds to 0, or if either decimal is unknown.
func OfCapital(part, capital string) string {
	p, _ := fixed.Parse(part) // 0 if it is unknown
	c, _ := fixed.Parse(capital)
	if c <= 0 {
		return ""
	}
	halves, err := fixed.MulDiv(max(p, -p), 2*fixed.BpsScale, c, fixed.Floor)
	if err != nil || halves == 0 {
		return ""
	}
	return Percent(int64(halves-halves/2)) + " of the capital"
}

// Change formats the gain or loss part as a percentage of whole, such as "-4.8 %". It is empty if
// either decimal is unknown.
func Change(part, whole string) string {
	p, errPart := fixed.Parse(part)
	w, errWhole := fixed.Parse(whole)
	halves, err := fixed.MulDiv(max(p, -p), 2*fixed.BpsScale, w, fixed.Floor)
	switch size := Percent(int64(halves - halves/2)); {
	case cmp.Or(errPart, errWhole, err) != nil:
		return ""
	case halves == 0:
		return size
	case p < 0:
		return "-" + size
	default:
		return "+" + size
	}
}

// Burned returns a clause to append about the burned amount. It is empty for 0, because most venues
// cannot burn.
func (u Units) Burned(decimal string) string {
	if decimal == "" || decimal == "0" {
		return ""
	}
	return "; burned " + u.Money(decimal)
}

// Gap returns a clause on the possible loss if the price gaps through the stop. exposure is the
// position's value.
func (u Units) Gap(exposure string) string {
	const text = "a faster fall through the stop can cost up to the position's value"
	if v, err := fixed.Parse(exposure); err != nil || v == 0 {
		return text
	}
	return text + ", " + u.Money(exposure)
}

// MarkNote describes the age of a position's mark, and its stop price. ignoredBid is the venue's
// bid if that is ignored as too low, or "unknown". stopPrice and ignoredBid may be empty.
func (u Units) MarkNote(ageMS int64, stopPrice, ignoredBid string) string {
	text := fmt.Sprintf("%d s old; stop price %s", max(ageMS, 0)/1000, cmp.Or(u.Price(stopPrice), "none"))
	if ignoredBid == "unknown" {
		text += "; the exchange's bid is unknown"
	} else if ignoredBid != "" {
		text += "; the exchange's bid of " + u.Price(ignoredBid) + " is far below the market, and ignored"
	}
	return text
}
