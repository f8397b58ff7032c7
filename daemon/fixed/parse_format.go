package fixed

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

var (
	// ErrSyntax means that a text is not a number in the expected format.
	ErrSyntax = errors.New("not a decimal number")
	// ErrPrecision means that a number is not a whole count of 1e-9 units.
	ErrPrecision = errors.New("more than 9 digits after the point")
)

// invalid returns why a text is no Value. The error wraps reason and never quotes the text, which
// may come from a server or from the wrong file.
func invalid(reason error) (Value, error) {
	return 0, fmt.Errorf("expected a decimal number with at most 9 digits after the point: %w", reason)
}

// Parse reads an exact decimal: an optional minus sign, at least one digit, and optionally a point
// and one to nine digits. Everything else is rejected: a plus sign, spaces, an exponent, more
// digits after the point (zeros too), a number out of range. The error wraps ErrSyntax,
// ErrPrecision or ErrOverflow.
func Parse(text string) (Value, error) {
	n, ok := split(text)
	if !ok || n.hasExponent {
		return invalid(ErrSyntax)
	}
	if len(n.fraction) > Digits {
		return invalid(ErrPrecision)
	}
	v, err := n.value(false)
	if err != nil {
		return invalid(err)
	}
	return v, nil
}

// MustParse is Parse for constants in the source; it panics on an error.
func MustParse(text string) Value {
	v, err := Parse(text)
	if err != nil {
		panic(err)
	}
	return v
}

// ParseJSONNumber reads a number as JSON writes it, exponent included, and exactly: 1.5e-9 is
// ErrPrecision, 15e-9 and 1.50e3 are Values. Digits beyond the ninth after the point must be zeros.
func ParseJSONNumber(text string) (Value, error) {
	return parseJSON(text, false)
}

// ParseTruncate is ParseJSONNumber, but drops digits beyond the ninth after the point instead of
// rejecting them. It is for venues that print more digits than a Value has. It rounds toward zero,
// so a positive price never reads too high.
func ParseTruncate(text string) (Value, error) {
	return parseJSON(text, true)
}

func parseJSON(text string, truncate bool) (Value, error) {
	n, ok := split(text)
	if !ok || (len(n.whole) > 1 && n.whole[0] == '0') {
		return invalid(ErrSyntax)
	}
	v, err := n.value(truncate)
	if err != nil {
		return invalid(err)
	}
	return v, nil
}

// number is a decimal number taken apart: (-)whole.fraction * 10^exponent.
type number struct {
	negative        bool
	whole, fraction string
	hasExponent     bool
	exponent        int
}

// farExponent caps the magnitude of a parsed exponent. No text that fits in memory has enough
// digits to offset a larger one.
const farExponent = 1 << 40

func split(text string) (n number, ok bool) {
	rest, negative := strings.CutPrefix(text, "-")
	n.negative = negative
	n.whole, rest = digits(rest)
	if n.whole == "" {
		return n, false
	}
	if after, point := strings.CutPrefix(rest, "."); point {
		n.fraction, rest = digits(after)
		if n.fraction == "" {
			return n, false
		}
	}
	if rest == "" {
		return n, true
	}
	if rest[0] != 'e' && rest[0] != 'E' {
		return n, false
	}
	n.hasExponent = true
	sign := 1
	rest = rest[1:]
	if after, minus := strings.CutPrefix(rest, "-"); minus {
		sign = -1
		rest = after
	} else {
		rest = strings.TrimPrefix(rest, "+")
	}
	exponent, rest := digits(rest)
	if exponent == "" || rest != "" {
		return n, false
	}
	magnitude, err := strconv.ParseInt(exponent, 10, 64)
	if err != nil || magnitude > farExponent {
		magnitude = farExponent
	}
	n.exponent = sign * int(magnitude)
	return n, true
}

// digits cuts the leading ASCII digits off.
func digits(text string) (leading, rest string) {
	i := 0
	for i < len(text) && '0' <= text[i] && text[i] <= '9' {
		i++
	}
	return text[:i], text[i:]
}

// value returns ErrPrecision (unless truncate) or ErrOverflow if the number is not representable.
func (n number) value(truncate bool) (Value, error) {
	mantissa := strings.TrimLeft(n.whole+n.fraction, "0")
	// In units of 1e-9 the number is mantissa * 10^shift.
	shift := Digits + n.exponent - len(n.fraction)
	if shift < 0 {
		kept := max(0, len(mantissa)+shift)
		if !truncate && strings.Trim(mantissa[kept:], "0") != "" {
			return 0, ErrPrecision
		}
		mantissa = mantissa[:kept]
		shift = 0
	}
	if mantissa == "" {
		return 0, nil
	}
	const mostDigits = 19
	if len(mantissa)+shift > mostDigits {
		return 0, ErrOverflow
	}
	// 19 digits are below 10^19 and so fit 64 unsigned bits.
	units, err := strconv.ParseUint(mantissa, 10, 64)
	if err != nil {
		return 0, ErrOverflow
	}
	for range shift {
		units *= 10
	}
	return withSign(units, n.negative)
}

// String returns the shortest exact decimal: no point without digits after it, no trailing zeros
// there, "0" for zero.
func (v Value) String() string {
	var buffer [24]byte
	return string(v.append(buffer[:0]))
}

// AppendText appends what String returns; the error is always nil.
func (v Value) AppendText(b []byte) ([]byte, error) {
	return v.append(b), nil
}

// MarshalText returns what String returns, and so makes a Value a string in JSON; the error is
// always nil.
func (v Value) MarshalText() ([]byte, error) {
	return v.append(make([]byte, 0, 24)), nil // the longest has 22 bytes
}

// UnmarshalText reads what Parse reads.
func (v *Value) UnmarshalText(text []byte) error {
	if parsed, ok := parseUsual(text); ok {
		*v = parsed
		return nil
	}
	parsed, err := Parse(string(text))
	if err != nil {
		return err
	}
	*v = parsed
	return nil
}

// parseUsual is Parse for a number without a sign and below a billion, which can't overflow. It reports
// false for any other text. A year's ledger has tens of millions of such numbers.
func parseUsual(text []byte) (v Value, ok bool) {
	point := len(text)
	for i, c := range text {
		switch {
		case c-'0' <= 9:
			v = 10*v + Value(c-'0')
		case c == '.' && point == len(text) && i < len(text)-1:
			point = i
		default:
			return 0, false
		}
	}
	fraction := max(len(text)-point-1, 0)
	if point == 0 || point > 9 || fraction > Digits {
		return 0, false
	}
	return v * lastDigitUnits[fraction], true
}

// lastDigitUnits has the value of a number's last digit, by the number of digits after the point.
var lastDigitUnits = [Digits + 1]Value{1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1}

func (v Value) append(b []byte) []byte {
	if v < 0 {
		b = append(b, '-')
	}
	units := magnitude(v)
	b = strconv.AppendUint(b, units/Scale, 10)
	fraction := units % Scale
	scale := uint64(Scale)
	if fraction == 0 {
		return b
	}
	for fraction%10 == 0 {
		fraction /= 10
		scale /= 10
	}
	// Print scale+fraction to keep the fraction's leading zeros, then overwrite the leading 1 with
	// the point.
	point := len(b)
	b = strconv.AppendUint(b, scale+fraction, 10)
	b[point] = '.'
	return b
}

// Rounded returns v for display: rounded to six significant digits, but with at least two decimals.
func (v Value) Rounded() Value {
	unit := Value(1)
	for (v/unit >= 1_000_000 || v/unit <= -1_000_000) && unit < One/100 {
		unit *= 10
	}
	rest := v % unit
	if away := 2 * rest / unit * unit; (v-rest+away < 0) == (v < 0) { // unless that overflows
		return v - rest + away
	}
	return v - rest
}
