package candle

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Candle is the trading of one interval.
type Candle struct {
	// MS is the open time, in Unix milliseconds.
	MS int64
	// The prices are above 0, and Low <= Open, Close <= High.
	Open, High, Low, Close fixed.Value
	// Volume is in base units.
	Volume Volume
}

// Volume is an amount of at least 0 and of any size, as a decimal text that is also a JSON number,
// such as "15000000000.5". The empty Volume is 0.
type Volume string

// String returns the decimal text.
func (v Volume) String() string {
	if v == "" {
		return "0"
	}
	return string(v)
}

// Clamped returns v truncated to nine decimals, or fixed.Max if it is larger than that.
func (v Volume) Clamped() fixed.Value {
	amount, err := fixed.ParseTruncate(v.String())
	if err != nil {
		return fixed.Max
	}
	return amount
}

// Trade is one trade of a recording.
type Trade struct {
	// MS is in Unix milliseconds.
	MS int64
	// Price is above 0.
	Price fixed.Value
	// Quantity is in base units, and clamped to fixed.Max.
	Quantity fixed.Value
}

// Series is the content of one or more price files.
type Series struct {
	// Candles are sorted by time, without duplicate times. There are at least two, unless Trades is
	// set.
	Candles []Candle
	// Trades is set instead of Candles and Interval for a file with the header
	// ts_ms,price,quantity,taker_side. It is sorted by time. Trades in other formats are aggregated
	// into candles.
	Trades []Trade
	// Interval is the commonest spacing of the candles. For calendar months it is 31 days.
	Interval time.Duration
	// Aggregated is set if the candles were built from trades, at the interval that the caller chose.
	Aggregated bool
	// BaseVolume is set if the candles have volumes in base units, rather than counts of price
	// changes (tick volume).
	BaseVolume bool
	// QualityWarnings lists the candles that may be wrong, in no particular order.
	QualityWarnings []QualityWarning
	// Notes report what was detected and repaired, one finding each.
	Notes []string
	// Digest is "sha256:" and the hex digest of the files' bytes.
	Digest string
}

// MaxMissed is the most missed candles that one request to a strategy carries.
const MaxMissed = 10_000
