// Package transcript records a venue's calls, with their requests and responses, in a file that a
// user can share and that a test can replay.
//
// A file has no key, signature or account ID, and no balance or order of another coin. It does have
// the balances and orders of the agent's own market. Redaction is by allow list, because a response
// may have any form:
//
//   - No header is kept, and of a body that is not JSON only the punctuation.
//   - In the response to a signed request, an unknown member keeps only its name and its type.
//     An amount is kept only in an object that is known to be about the agent's market.
//   - Any text must be a number, an order ID, a short name or a few plain words. It must not share
//     eight consecutive letters and digits with a credential, a signature or an account ID.
//
// This does not stop an exchange that encodes a secret in prices on purpose.
//
// Start reading at [Transcript].
package transcript
