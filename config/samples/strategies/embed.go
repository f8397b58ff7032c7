package strategies

import _ "embed" // for the directive

// EMA is ema.py: two moving averages.
//
//go:embed ema.py
var EMA []byte
