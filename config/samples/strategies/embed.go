// Package strategies holds the sample strategies, of which taud init writes one.
package strategies

import _ "embed" // for the directive

// EMA is ema.py: two moving averages.
//
//go:embed ema.py
var EMA []byte
