package numeral

import (
	"strconv"
	"strings"
)

// Split reads digits with an optional point and exponent. It returns the digits before and after
// the point, without leading and trailing zeros.
func Split(s string) (whole, fraction string, ok bool) {
	whole, s = CutDigits(s)
	if strings.HasPrefix(s, ".") {
		fraction, s = CutDigits(s[1:])
	}
	if whole == "" && fraction == "" {
		return "", "", false
	}
	if s != "" {
		if s[0] != 'e' && s[0] != 'E' {
			return "", "", false
		}
		exponent, err := strconv.ParseInt(s[1:], 10, 8)
		if err != nil {
			return "", "", false
		}
		padding := strings.Repeat("0", int(max(exponent, -exponent)))
		digits := padding + whole + fraction + padding
		point := len(padding) + len(whole) + int(exponent)
		whole = digits[:point]
		fraction = digits[point:]
	}
	return strings.TrimLeft(whole, "0"), strings.TrimRight(fraction, "0"), true
}

// Value returns the number that at most 19 digits spell.
func Value(digits string) (n uint64) {
	for i := range len(digits) {
		n = 10*n + uint64(digits[i]-'0')
	}
	return n
}

// IsDigit reports whether c is one of 0 to 9.
func IsDigit(c byte) bool { return '0' <= c && c <= '9' }

// CutDigits splits s after its leading digits.
func CutDigits(s string) (digits, rest string) {
	i := 0
	for i < len(s) && IsDigit(s[i]) {
		i++
	}
	return s[:i], s[i:]
}
