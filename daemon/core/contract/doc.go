// Package contract says what the daemon and the nine specs of a tick tell each other. It names the
// streams that each spec reads and writes, and says what the values mean. Users may replace any
// spec. This contract stays.
package contract
