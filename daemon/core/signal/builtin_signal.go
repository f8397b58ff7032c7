package signal

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Params are the settings of the signal.
type Params struct {
	// BandWindow is the number of past prices in the mean, at least 1.
	BandWindow int `json:"band_window"`
	// BandBps is how far below the mean a price must be to count as low, in basis points. It may be
	// negative.
	BandBps int64 `json:"band_bps"`
	// TargetBps is how far above the entry price the target lies, in basis points.
	TargetBps int64 `json:"target_bps"`
	// TrendWindow is the lookback of the trend, in ticks. With zero, the trend is always up.
	TrendWindow int `json:"trend_window"`
	// VolumeWindow is the number of ticks over which volume is summed, this tick included. It is at
	// least 1.
	VolumeWindow int `json:"volume_window"`
	// MinVolume is the threshold for high volume over the window, in base units. With zero, volume
	// is always high.
	MinVolume fixed.Value `json:"min_volume"`
}

// State holds the windows: past prices and volumes, the oldest first.
type State struct {
	Prices  []fixed.Value `json:"prices,omitempty"`
	Volumes []fixed.Value `json:"volumes,omitempty"`
}

// Bits are the conditions that the built-in signal finds at a tick, such as a low price.
type Bits struct {
	// Warm reports whether enough past prices and volumes have been collected. BelowBand and
	// TrendUp are false until then.
	Warm bool `json:"warm,omitempty"`
	// BelowBand reports whether the price is low enough to buy.
	BelowBand bool `json:"low,omitempty"`
	// AboveTarget reports whether the price has reached the target of the held position.
	AboveTarget bool `json:"target,omitempty"`
	// VolumeHigh reports whether the summed volume is high.
	VolumeHigh bool `json:"vol,omitempty"`
	// TrendUp reports whether the price is above the price of TrendWindow ticks ago.
	TrendUp bool `json:"up,omitempty"`
}

// Next compares the price and volume of a fresh tick with the windows. It returns the conditions
// that hold, and the windows with this tick added. entry is the position's entry price, or zero if
// flat. The only error is [fixed.ErrOverflow], and it names the value that overflowed.
func Next(p Params, s State, price, volume, entry fixed.Value) (Bits, State, error) {
	var b Bits
	b.Warm = len(s.Prices) >= max(p.BandWindow, p.TrendWindow)
	if b.Warm {
		limit, err := mean(s.Prices[len(s.Prices)-p.BandWindow:]).MulBps(10_000-p.BandBps, fixed.Floor)
		if err != nil {
			return Bits{}, s, fmt.Errorf("price band: %w", err)
		}
		b.BelowBand = price <= limit
		b.TrendUp = p.TrendWindow == 0 || price > s.Prices[len(s.Prices)-p.TrendWindow]
	}
	if entry > 0 {
		target, err := entry.MulBps(10_000+p.TargetBps, fixed.Ceil)
		if err != nil {
			return Bits{}, s, fmt.Errorf("price target: %w", err)
		}
		b.AboveTarget = price >= target
	}
	next := State{Prices: push(s.Prices, price, max(p.BandWindow, p.TrendWindow))}
	b.VolumeHigh = p.MinVolume == 0
	if p.MinVolume > 0 {
		next.Volumes = push(s.Volumes, volume, p.VolumeWindow)
		var sum fixed.Value
		for _, v := range next.Volumes {
			var err error
			if sum, err = sum.Add(v); err != nil {
				return Bits{}, s, fmt.Errorf("volume: %w", err)
			}
		}
		b.VolumeHigh = sum >= p.MinVolume
	}
	return b, next, nil
}

// push returns a new window with v as its newest value. It keeps at most n values.
func push(w []fixed.Value, v fixed.Value, n int) []fixed.Value {
	if over := len(w) + 1 - n; over > 0 {
		w = w[over:]
	}
	out := make([]fixed.Value, len(w)+1)
	copy(out, w)
	out[len(w)] = v
	return out
}

// mean returns the mean of values above zero, rounded down. It never overflows.
func mean(w []fixed.Value) fixed.Value {
	n := fixed.Value(len(w))
	var whole, rest fixed.Value
	for _, v := range w {
		whole += v / n
		rest += v % n
	}
	return whole + rest/n
}
