// Package contract defines the interface between the daemon and the nine specs of a tick: the
// streams that each spec reads and writes, and the meaning of their values. Users can replace any
// spec, but the replacement must follow this contract.
package contract
