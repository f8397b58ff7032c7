package span

import (
	"math"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	hourMS = 3_600_000
	// longestMS is what a time.Duration can hold, about 292 years.
	longestMS = math.MaxInt64 / 1_000_000
)

var unitMS = map[string]fixed.Value{"d": 24 * hourMS, "h": hourMS, "m": 60_000, "s": 1000, "ms": 1}

// Parse returns the whole milliseconds of a duration such as 90m, 1.5h or 1d12h. It returns 0 and
// false for any other text, and for a duration that would overflow a time.Duration.
func Parse(text string) (ms int64, ok bool) {
	for rest := text; rest != ""; {
		number := rest[:len(rest)-len(strings.TrimLeft(rest, "0123456789."))]
		rest = rest[len(number):]
		unit := rest[:len(rest)-len(strings.TrimLeft(rest, "dhms"))]
		rest = rest[len(unit):]
		count, err := fixed.Parse(number)
		if err != nil || unitMS[unit] == 0 {
			return 0, false
		}
		part, err := count.Mul(unitMS[unit], fixed.Floor)
		if err != nil || int64(part) > longestMS-ms {
			return 0, false
		}
		ms += int64(part)
	}
	return ms, text != ""
}
