// Package suggest completes the commands that a message suggests, so that a user can paste them.
//
// The author of a message rarely knows how its reader reaches the agent: a daemon does not know the
// user's kubectl context. So messages name bare commands, and whoever shows them adds the flags.
//
// A flag goes after the last argument that this package recognizes. Both command lines take flags
// in any position, so an argument that it does not recognize only changes their order.
//
// Begin reading at [Kubectl] and [Taud].
package suggest
