// Package python holds the Python side of the strategy protocol: the module that a user's script
// imports, and the adapter that runs a freqtrade class with it.
//
// It only embeds those files, as [Module] and [Freqtrade], and runs nothing. Start reading at
// taud.py.
package python
