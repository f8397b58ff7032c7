package spot

import (
	"cmp"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Amount is a decimal as an exchange writes it: a JSON string or a number. It is kept as text and
// read exactly.
type Amount string

// UnmarshalJSON implements json.Unmarshaler. It fails only on malformed JSON. An invalid decimal
// is reported when the amount is read.
func (a *Amount) UnmarshalJSON(b []byte) error {
	if b[0] == '"' || string(b) == "null" {
		return json.Unmarshal(b, (*string)(a))
	}
	*a = Amount(b)
	return nil
}

// Down returns the amount rounded down to 1e-9. An amount below zero is an error. So is one that is
// malformed ([fixed.ErrSyntax]) or out of range ([fixed.ErrOverflow]).
func (a Amount) Down() (fixed.Value, error) {
	v, err := fixed.ParseTruncate(string(a))
	if err == nil && (v < 0 || strings.HasPrefix(string(a), "-")) {
		return 0, errors.New("the amount is negative")
	}
	return v, err
}

// Up returns the amount rounded up to 1e-9. It fails as [Amount.Down] does.
func (a Amount) Up() (fixed.Value, error) {
	v, err := a.Down()
	if err != nil {
		return 0, err
	}
	if _, err := fixed.ParseJSONNumber(string(a)); err != nil { // it has digits beyond the ninth
		return v.Add(1)
	}
	return v, nil
}

// Exact returns the amount. It returns [fixed.ErrPrecision] if that is not a whole number of 1e-9
// units, and otherwise fails as [Amount.Down] does.
func (a Amount) Exact() (fixed.Value, error) {
	if _, err := a.Down(); err != nil {
		return 0, err
	}
	return fixed.ParseJSONNumber(string(a))
}

// Count returns the amount as a whole number from 0, and whether it is one.
func (a Amount) Count() (int64, bool) {
	n, err := strconv.ParseInt(string(a), 10, 64)
	return n, err == nil && n >= 0
}

// LastPlace returns the value of the amount's last printed digit, at most 1. The exchange rounds
// its totals to it.
func (a Amount) LastPlace() fixed.Value {
	_, fraction, _ := strings.Cut(string(a), ".")
	place := fixed.One
	for range min(len(fraction), fixed.Digits) {
		place /= 10
	}
	return max(place, 1)
}

// Words formats the amount for an error message. Text that is not a valid amount is omitted.
func (a Amount) Words() string {
	v, err := fixed.ParseTruncate(string(a))
	if err != nil {
		return "no amount"
	}
	return v.String()
}

// Sums does arithmetic, and keeps the first error.
type Sums struct{ Err error }

// Keep returns v, and notes err.
func (s *Sums) Keep(v fixed.Value, err error) fixed.Value {
	s.Err = cmp.Or(s.Err, err)
	return v
}

// Add returns a + b.
func (s *Sums) Add(a, b fixed.Value) fixed.Value { return s.Keep(a.Add(b)) }

// Sub returns a - b.
func (s *Sums) Sub(a, b fixed.Value) fixed.Value { return s.Keep(a.Sub(b)) }
