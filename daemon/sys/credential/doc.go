// Package credential reads credentials from their files, and releases each only for the uses that
// its owner allows.
//
// The user who configures an agent need not own the exchange key: in a cluster, an editor of a
// TauDaemon may have no permission to read Secrets. So the owner writes the limits next to the
// credential, as keys of the same Secret. Outside a cluster they are files in the credential's
// directory, with the same names:
//
//	allowed-hosts         hosts that it may be sent to, such as api.kraken.com or node.example:8545
//	allowed-chain         chain IDs on which an account's key signs
//	allowed-router        contracts through which the account trades
//	allowed-burn-address  addresses that a burn is sent to; the token's own for its burn function
//	allowed-markets       markets as BASE/QUOTE, in which a buy pays QUOTE for BASE
//	max-order             most that one buy or burn may cost, with its asset: 5000 USD
//	max-daily-buys        most that the buys of a UTC day may cost, with its asset
//	token-decimals        decimals of a wallet's quote token, with its address: 6 0xA0b8...
//
// Each file holds one or more values, separated by spaces, commas or newlines. A limit that is
// missing allows nothing, except for the default hosts that a caller supplies, and for markets and
// amounts: see [SpendLimit]. [File.Unused] lists the entries that have no effect. One that resembles
// a missing limit, such as max-order.txt, allows no buy.
//
// A [Dir] is a whole Secret. The configuration inserts its keys into URLs and headers as $(KEY).
//
// Begin reading at [File.For], which decides where a credential may be sent.
//
// # Guarantees
//
// A [File] or [Dir] releases its content only for a specific URL. So a new source or venue cannot
// send a credential where its owner did not allow it. That URL is https, or loopback. No request
// contains a signing key. The files are read at each use, so a changed credential or limit takes
// effect immediately. No error includes the content of a credential, and the content is returned
// as a [Hidden], which cannot be printed.
//
// Nothing filters the daemon's output for credentials: a filter would show whoever chooses its
// input whether a guess was right. Instead, no credential gets into a text in the first place.
//
// # Limitations
//
// A token that clients present to us (File.Expected) is never sent and has no limits. A webhook's
// URL (File.Webhook) has none either, because it goes only to itself.
//
// The package cannot see what a caller does with a revealed value. Callers follow no redirect to
// another host, and quote neither an expanded URL nor a response, which may echo the request.
package credential
