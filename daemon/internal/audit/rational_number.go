package audit

import (
	"fmt"
	"math/big"
	"strings"
)

// number is an exact fraction. It is immutable, and its zero value is 0.
type number struct{ r *big.Rat }

// unitsPerOne is the scale of the ledger, whose numbers are multiples of 1e-9.
const unitsPerOne = 1_000_000_000

var (
	zero = fraction(0, 1)
	one  = fraction(1, 1)
)

func fraction(a, b int64) number { return number{big.NewRat(a, b)} }

// decimal is the inverse of String.
func decimal(text string) number {
	r, _ := new(big.Rat).SetString(text) // nil, which is 0, for any other text
	return number{r}
}

func bps(n int64) number { return fraction(n, 10_000) }

func (a number) rat() *big.Rat {
	if a.r == nil {
		return zero.r
	}
	return a.r
}

func (a number) add(b number) number {
	if a.isZero() { // Every sum begins so, and reducing a fraction is slow.
		return b
	}
	return number{new(big.Rat).Add(a.rat(), b.rat())}
}

func (a number) sub(b number) number { return number{new(big.Rat).Sub(a.rat(), b.rat())} }
func (a number) mul(b number) number { return number{new(big.Rat).Mul(a.rat(), b.rat())} }
func (a number) div(b number) number { return number{new(big.Rat).Quo(a.rat(), b.rat())} }
func (a number) neg() number         { return zero.sub(a) }

func (a number) compare(b number) int {
	x, y := a.rat(), b.rat()
	if x.IsInt() && y.IsInt() || !x.IsInt() && !y.IsInt() && x.Denom().Cmp(y.Denom()) == 0 {
		return x.Num().Cmp(y.Num()) // Rat.Cmp would allocate two products.
	}
	return x.Cmp(y)
}

func (a number) below(b number) bool { return a.compare(b) < 0 }
func (a number) above(b number) bool { return a.compare(b) > 0 }
func (a number) positive() bool      { return a.rat().Sign() > 0 }
func (a number) isZero() bool        { return a.rat().Sign() == 0 }

func lower(a, b number) number {
	if b.below(a) {
		return b
	}
	return a
}

func higher(a, b number) number {
	if b.above(a) {
		return b
	}
	return a
}

// downTo returns the largest multiple of step that is at most a. step must be above 0.
func (a number) downTo(step number) number {
	steps := a.div(step).r
	whole := new(big.Int).Div(steps.Num(), steps.Denom()) // rounds down, because Denom is above 0
	return number{new(big.Rat).SetInt(whole)}.mul(step)
}

// down and up round to a number that the ledger can hold.
func (a number) down() number { return a.downTo(fraction(1, unitsPerOne)) }
func (a number) up() number   { return a.neg().down().neg() }

// lessBps returns a price less n basis points, rounded down. plusBps adds them, and rounds up.
func (a number) lessBps(n int64) number { return a.mul(one.sub(bps(n))).down() }
func (a number) plusBps(n int64) number { return a.mul(one.add(bps(n))).up() }

// String returns a as a decimal, rounded to nine places, without trailing zeros.
func (a number) String() string {
	return strings.TrimSuffix(strings.TrimRight(a.rat().FloatString(9), "0"), ".")
}

// UnmarshalText reads a plain decimal. An exponent could ask for any amount of memory.
func (a *number) UnmarshalText(text []byte) error {
	const longest = len("-9223372036.854775807")
	if len(text) <= longest && strings.Trim(string(text), "-.0123456789") == "" {
		if r, ok := new(big.Rat).SetString(string(text)); ok {
			a.r = r
			return nil
		}
	}
	return fmt.Errorf("expected a decimal number of at most %d characters, found %.30q", longest, text)
}
