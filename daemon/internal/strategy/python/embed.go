package python

import "embed"

// Module is taud.py, which runs a Python function as a strategy.
//
//go:embed taud.py
var Module []byte

// Freqtrade has taud_freqtrade.py, which runs a freqtrade strategy with taud.py, and its modules.
//
//go:embed taud_freqtrade*.py
var Freqtrade embed.FS
