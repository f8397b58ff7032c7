package venue

import (
	"errors"
	"math/big"
	"regexp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Balance returns an account's balance, rounded down. A balance above fixed.Max is reported as
// fixed.Max. That loses nothing: a balance is only a bound on what an order may spend or sell, and
// no order is larger. A negative balance is 0. Never use it for a price, a fill or a fee.
func Balance(amount *big.Rat) fixed.Value {
	units := new(big.Int).Mul(amount.Num(), big.NewInt(fixed.Scale))
	switch units.Quo(units, amount.Denom()); {
	case units.Sign() < 0:
		return 0
	case !units.IsInt64():
		return fixed.Max
	}
	return fixed.Value(units.Int64())
}

// decimal matches a number that big.Rat reads at little cost.
var decimal = regexp.MustCompile(`^-?\d{1,80}(\.\d{1,80})?([eE][+-]?\d{1,2})?$`)

// ParseBalance returns the Balance of a decimal total less the decimal amounts that are held. The
// subtraction is exact. It fails if a text is not a decimal number. The error does not quote the
// text.
func ParseBalance(total string, held ...string) (fixed.Value, error) {
	free := new(big.Rat)
	for i, text := range append([]string{total}, held...) {
		if !decimal.MatchString(text) {
			return 0, errors.New("expected a decimal number, found something else")
		}
		amount, _ := new(big.Rat).SetString(text) // it reads whatever decimal matches
		if i > 0 {
			amount.Neg(amount)
		}
		free.Add(free, amount)
	}
	return Balance(free), nil
}

// AddBalances returns the sum of two balances, neither negative, and at most fixed.Max.
func AddBalances(a, b fixed.Value) fixed.Value { return a + min(b, fixed.Max-a) }
