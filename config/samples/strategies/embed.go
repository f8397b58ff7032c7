// Package strategies holds the sample strategies that taud init writes, and the module that they use.
package strategies

import "embed"

// EMA is ema.py: two moving averages.
//
//go:embed ema.py
var EMA []byte

// Module is taud.py, which runs a Python function as a strategy.
//
//go:embed taud.py
var Module []byte

// Freqtrade has taud_freqtrade.py, which runs a freqtrade strategy with taud.py, and its modules.
//
//go:embed taud_freqtrade*.py
var Freqtrade embed.FS
