// Package evm is the daemon's interface to EVM chains. It provides a JSON-RPC client, the calls
// that sources and the venue make, keys, and signed transactions. It also converts a token's
// smallest units into a [fixed.Value] and back.
//
// Transactions, ABI encoding and keystore decryption are go-ethereum's. This package validates
// their input where go-ethereum would panic, truncate a number or use unbounded resources. The
// JSON-RPC client is our own, because go-ethereum's does not bound the memory that a response
// takes. Only this package, package oracle and the venue uniswapv2 import go-ethereum.
//
// Start reading at [Client].
//
// # Guarantees
//
// A failed call reports whether the node may have acted on it. No error contains the node's URL,
// because a URL may carry a key. None quotes a node's message: [MatchMessage] looks for phrases
// that the caller knows.
//
// Nodes are reached over https, or on loopback. A response is read up to [MaxResponseBytes], or
// [MaxBlockBytes] for a whole block. No more responses are decoded than calls were made. No
// redirect is followed. Nothing is sent twice.
//
// # Limitations
//
// The node is trusted. A dishonest node can make a source wrong or delay an order, and so can
// load-balanced nodes that are out of sync. Neither can make an order execute twice, because its
// nonce is in the ledger. Package core bounds the sale proceeds that a node reports.
package evm
