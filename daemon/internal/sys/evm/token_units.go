package evm

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// MaxDecimals is the most decimals that a token or a feed may have. Ten to that power fits 128
// bits.
const MaxDecimals = 36

// Amounts are exact integers here: a token's smallest units, of which 10^decimals make one. A
// fixed.Value has 9 decimals. So a token of 18 decimals has units that no Value can represent, and
// one of 6 decimals cannot represent every Value. Each conversion takes a rounding mode.

// Pow10 returns 10^n.
func Pow10(n uint8) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// ToUnits returns v in a token's smallest units. It is an error if v is below 0 or the token has
// more than MaxDecimals.
func ToUnits(v fixed.Value, decimals uint8, r fixed.Rounding) (*big.Int, error) {
	if v < 0 || decimals > MaxDecimals {
		return nil, fmt.Errorf("expected an amount of at least 0 and at most %d decimals, found %s and %d",
			MaxDecimals, v, decimals)
	}
	return MulDiv(r, []*big.Int{big.NewInt(int64(v)), Pow10(decimals)}, []*big.Int{big.NewInt(fixed.Scale)}), nil
}

// FromUnits returns an amount of a token's smallest units as a Value. It is an error if the amount
// is below 0 or more than a Value holds.
func FromUnits(n *big.Int, decimals uint8, r fixed.Rounding) (fixed.Value, error) {
	if n.Sign() < 0 || decimals > MaxDecimals {
		return 0, fmt.Errorf("expected an amount of at least 0 and at most %d decimals, found %s and %d",
			MaxDecimals, n, decimals)
	}
	return ToValue(MulDiv(r, []*big.Int{n, big.NewInt(fixed.Scale)}, []*big.Int{Pow10(decimals)}))
}

// ErrTooLarge means that an amount overflows a Value.
var ErrTooLarge = errors.New("more than 9223372036.854775807, the most that is counted here")

// ToValue returns a count of 1e-9 units as a Value.
func ToValue(n *big.Int) (fixed.Value, error) {
	if !n.IsInt64() {
		return 0, ErrTooLarge
	}
	return fixed.Value(n.Int64()), nil
}

// MulDiv returns the product of over divided by the product of under. All factors are at least 0,
// and those of under above 0.
func MulDiv(r fixed.Rounding, over, under []*big.Int) *big.Int {
	n := product(over)
	d := product(under)
	q, rest := new(big.Int).QuoRem(n, d, new(big.Int))
	if rest.Sign() > 0 && (r == fixed.Ceil || r == fixed.AwayFromZero) {
		q.Add(q, big.NewInt(1))
	}
	return q
}

func product(factors []*big.Int) *big.Int {
	p := big.NewInt(1)
	for _, f := range factors {
		p.Mul(p, f)
	}
	return p
}
