// Package reason defines the codes with which core and its guards report why they decided as they
// did. Records and the state hold these codes, never sentences, so a message can be reworded
// without breaking replay. Package explain turns them into text, and
// docs/reference/codes.md explains each.
//
// A code's value is part of the ledger's format: changing one requires a new core.LogicVersion.
//
// Begin reading at [Code].
package reason
