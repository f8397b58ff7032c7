package timestamp

import (
	"strconv"
	"strings"
	"time"
)

// A number below firstMS is in seconds. Read as milliseconds it would be before March 1973, and
// read as seconds it is before the year 5138. A number above lastMS is not in milliseconds either.
const (
	firstMS = 100_000_000_000
	lastMS  = firstMS * 1000
)

// Parse returns a time in Unix milliseconds. It accepts Unix seconds, Unix milliseconds and RFC
// 3339. The size of a number shows its unit. Fractions of a millisecond are cut off. Times before
// 1970 or after the year 5138 are rejected.
func Parse(text string) (unixMS int64, ok bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	n, err := strconv.ParseUint(whole, 10, 63)
	if err != nil {
		t, err := time.Parse(time.RFC3339Nano, text)
		if err != nil || t.UnixMilli() <= 0 || t.UnixMilli() >= lastMS {
			return 0, false
		}
		return t.UnixMilli(), true
	}
	if strings.Trim(fraction, "0123456789") != "" || n == 0 || n >= lastMS {
		return 0, false
	}
	if n >= firstMS {
		return int64(n), true
	}
	thousandths, err := strconv.ParseUint((fraction + "000")[:3], 10, 63)
	return int64(n)*1000 + int64(thousandths), err == nil
}
