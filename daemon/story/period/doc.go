// Package period reads the period that a user names, for taud, kubectl tau and MCP.
//
// All three therefore accept the same notations. Begin reading at [Flags.Period].
package period
