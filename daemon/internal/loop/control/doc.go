// Package control handles the user's requests: the control commands, approvals and resolutions.
// They arrive as files on the daemon's machine, or in an annotation that the operator copies to the
// Lease.
//
// Each request is recorded before it takes effect, and gets one response once that effect is
// durable. After a crash before that, it is applied again. A Handler changes the state only through
// records.
//
// A new kind of request needs a case in [Handler.Take], and its rule in core.
//
// Start reading at [Handler.Take], which decides what a request does.
package control
