// Package controltest has what every control command must do in every state. The tests of each way
// to give a command share these cases. They are literal, and not derived from the daemon's table.
//
// Begin reading at [Case].
package controltest
