package agentspec

import "github.com/taudaemon/taudaemon/daemon/sys/clip"

// LongestCommand bounds the value of a command annotation, in bytes. All commands must fit on the Lease.
const LongestCommand = 128

// ClipCommand returns the value of a command annotation as the operator writes it to the Lease.
func ClipCommand(value string) string { return clip.Bytes(value, LongestCommand) }
