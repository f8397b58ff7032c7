package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Units are the currencies of a market. The zero value shows bare numbers. A method that takes a
// decimal returns any other text, such as "unknown", as is.
type Units struct{ Base, Quote string }

// UnitsOf returns the currencies of BASE/QUOTE. market may be "".
func UnitsOf(market string) Units {
	base, quote, _ := strings.Cut(market, "/")
	return Units{base, quote}
}

// Quantity formats a decimal in the base currency, such as "0.25 ETH".
func (u Units) Quantity(decimal string) string { return format(decimal, u.quantity) }

// Price formats a price, such as "0.123457 USD".
func (u Units) Price(decimal string) string { return format(decimal, u.price) }

// Money formats a sum in the quote currency, such as "61.40 USD". From 1 upwards it is rounded to cents.
func (u Units) Money(decimal string) string { return format(decimal, u.money) }

// MoneyOf formats a part of whole, which must not be negative, with the precision of whole. What is
// left of 30 USD is "0.18 USD", while what is left of 0.5 BTC keeps its six digits.
func (u Units) MoneyOf(part, whole string) string {
	if v, err := fixed.Parse(whole); err == nil && v >= fixed.One {
		return format(part, u.cents)
	}
	return u.Money(part)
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
func (u Units) price(v fixed.Value) string    { return strings.TrimSpace(amount(v) + " " + u.Quote) }

func (u Units) money(v fixed.Value) string {
	if -fixed.One < v && v < fixed.One {
		return u.price(v)
	}
	return u.cents(v)
}

func (u Units) cents(v fixed.Value) string {
	const cent = fixed.One / 100
	cents := v/cent + v%cent/(cent/2)
	text := amount(cents / 100 * fixed.One)
	if rest := int64(max(cents, -cents) % 100); rest != 0 {
		text += fmt.Sprintf(".%02d", rest)
	}
	return strings.TrimSpace(text + " " + u.Quote)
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
	return percent(int64(halves-halves/2)) + " of the capital"
}

// Burned returns a clause to append about the burned amount. It is empty for 0, because most venues
// cannot burn.
func (u Units) Burned(decimal string) string {
	if decimal == "" || decimal == "0" {
		return ""
	}
	return "; burned " + u.Money(decimal)
}

// Gap returns what it can cost if Proviso does not hold. exposure is the position's value.
func (u Units) Gap(exposure string) string {
	const text = "a faster fall through the stop can cost up to the position's value"
	if v, err := fixed.Parse(exposure); err != nil || v == 0 {
		return text
	}
	return text + ", " + u.Money(exposure)
}

// Mark describes a position's mark with its age, its stop price, and the venue's bid if that is
// ignored or "unknown". The last two may be empty.
func (u Units) Mark(mark string, ageMS int64, stopPrice, ignoredBid string) string {
	text := fmt.Sprintf("%s, %d s old; stop price %s",
		u.Price(mark), max(ageMS, 0)/1000, cmp.Or(u.Price(stopPrice), "none"))
	if ignoredBid == "unknown" {
		text += "; the venue's bid is unknown"
	} else if ignoredBid != "" {
		text += "; the venue's bid of " + u.Price(ignoredBid) + " is far below the market, and ignored"
	}
	return text
}
