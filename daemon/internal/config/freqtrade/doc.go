// Package freqtrade translates the settings of a freqtrade strategy into a manifest. The adapter,
// taud_freqtrade.py, reads them from the class and runs its callbacks. This package refuses the
// values that spec.risk cannot express. docs/strategies/freqtrade.md lists how the trades differ.
//
// Start reading at [Translate].
package freqtrade
