// Package durable writes small files atomically, so that a power failure neither loses nor tears
// them.
//
// Begin reading at [Replace]. The new name is durable only after [SyncFolder].
package durable
