// Package python holds the Python side of the strategy protocol: the module that a user's script
// imports, and the adapter that runs a freqtrade class with it.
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
