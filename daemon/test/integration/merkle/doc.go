// Package merkle checks the ledger's roots and proofs with github.com/transparency-dev/merkle, an
// implementation of RFC 6962 that shares no code with the ledger or with the library that it uses.
//
// Begin reading at TestProofsPassAThirdPartyVerifier.
package merkle
