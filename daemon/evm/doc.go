// Package evm is the daemon's interface to EVM chains. It provides a JSON-RPC client, the calls
// that sources and the venue make, keys, and signed transactions. It also converts a token's
// smallest units into a [fixed.Value] and back.
//
// Only this package, package oracle and the venue uniswapv2 import go-ethereum. They import its
// packages common and keccak, and none that needs its package rlp, such as crypto, abi and types. A
// type in rlp makes the linker keep every exported method, which made the daemon a fifth larger.
// The binary had a size limit then, so the little that the daemon needs of those packages was
// reimplemented here. Tests compare it with go-ethereum.
//
// # Guarantees
//
// A failed call reports whether the node may have acted on it. No error contains the node's URL,
// because a URL may carry a key. None quotes a node's message: [Says] looks for phrases that the
// caller knows.
//
// Nodes are reached over https, or on loopback. A response is read up to [MaxAnswerBytes], and no
// more responses are decoded than calls were made. No redirect is followed. Nothing is sent twice.
//
// # Limitations
//
// The node is trusted. A dishonest node can make a source wrong or delay an order, and so can
// load-balanced nodes that are out of sync. Neither can make an order execute twice, because its
// nonce is in the ledger. Package core bounds the sale proceeds that a node reports.
package evm
