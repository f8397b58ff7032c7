// Package proof defines the request for a proof of a user's specs, and its result. The daemon, the
// operator and the prover's process share these types. Package prove does the proving; this one
// links neither it nor core, so that the operator may use it.
//
// Begin reading at [Request]. [ParseResult] treats anything but the result of that very request as
// unfinished, so a stale result never counts as a proof.
package proof
