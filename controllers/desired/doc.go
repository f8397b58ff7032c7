// Package desired renders the children of a TauDaemon: a spec goes in, apply configurations come
// out.
//
// Every builder is a pure function, without a client, a context or a clock. The same spec gives the
// same bytes, so a digest shows whether anything is left to apply. No daemon guards a position
// while its pod is replaced, so some settings must not roll a running pod: suspend, onStop, the log
// level, and the volume's size and retention. They appear in neither the ConfigMap nor the pod
// template, and a test checks that.
//
// Package plan decides when a template may be applied, and package controllers what happens to an
// object that already exists.
//
// Begin reading at [BuildStatefulSet]. The comment above [BuildLease] and [BuildLeaseCommands], at
// the top of their file, says who may write which part of the Lease.
package desired
