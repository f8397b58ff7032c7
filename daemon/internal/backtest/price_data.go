package backtest

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// Kind is the format of a recording.
type Kind string

// The kinds.
const (
	Trades  Kind = "trades"
	Candles Kind = "candles"
	// Several is the kind of a [Portfolio] of markets, each of which has its own recording.
	Several Kind = "several"
)

// Row is the data that becomes known at one moment.
type Row struct {
	// MS is when the row becomes known, in Unix milliseconds: a trade's time, or a candle's end. A
	// candle ends after one interval, or when the next one opens if that is earlier.
	MS int64
	// Price is a trade's price or a candle's close. It is above 0.
	Price fixed.Value
	// Volume is the traded amount in base units, at least 0, and clamped to fixed.Max.
	Volume fixed.Value
}

// Data is a recording: at least one row, in the order in which the rows become known.
type Data struct {
	Kind Kind
	// Rows are sorted by MS. Several trades may have the same MS.
	Rows []Row
	// Candles has the candle of each row; nil for trades. For a ledger, it has those of [Data.WithWarmUp].
	Candles []candle.Candle
	// SpacingMS is the candle interval, and 0 for trades.
	SpacingMS int64
	// Series has the whole recording of each of strategy.series: see WithSeries.
	Series []strategy.Series
	// LeadIn is the number of rows at the beginning that only warm up the strategy: see Between.
	LeadIn int
	// Digest is "sha256:" and the hex digest of the files' bytes.
	Digest string
	// Notes report what the reader detected and repaired.
	Notes []string
	// BaseVolume is set if the candles have volumes in base units. QualityWarnings lists the candles that
	// may be wrong.
	BaseVolume      bool
	QualityWarnings []candle.QualityWarning

	// leastVolume and prices bound those of all candles.
	leastVolume fixed.Value
	prices      core.Prices

	// ledger is set by [ReadLedger]. seqs has the sequence number of each row's tick, and then that of their end.
	ledger *recording
	seqs   []uint64
}

// NewData returns the recording of a series.
func NewData(s *candle.Series) *Data {
	d := &Data{
		Kind:            Candles,
		SpacingMS:       s.Interval.Milliseconds(),
		Digest:          s.Digest,
		Notes:           s.Notes,
		BaseVolume:      s.BaseVolume,
		QualityWarnings: s.QualityWarnings,
		Candles:         s.Candles,
		Rows:            make([]Row, 0, len(s.Candles)+len(s.Trades)),
	}
	for _, t := range s.Trades {
		d.Kind = Trades
		d.Rows = append(d.Rows, Row{MS: t.MS, Price: t.Price, Volume: t.Quantity})
	}
	for i, c := range s.Candles {
		end := c.MS + d.SpacingMS
		if i+1 < len(s.Candles) {
			end = min(end, s.Candles[i+1].MS)
		}
		d.Rows = append(d.Rows, Row{MS: end, Price: c.Close, Volume: c.Volume.Clamped()})
		if volume := d.Rows[i].Volume; i == 0 || volume < d.leastVolume {
			d.leastVolume = volume
		}
	}
	d.prices = priceRange(s.Candles)
	return d
}
