// Package leasetest talks to an API server with the daemon's own code, for the operator's tests.
//
// Begin reading at [NewDaemon].
package leasetest
