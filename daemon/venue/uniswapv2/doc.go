// Package uniswapv2 trades a pair of tokens through a Uniswap V2 router on an EVM chain. Forks with
// the same interface work too.
//
// # Orders as transactions
//
// An order is a transaction, derived from the order alone. Its [core.Action] has the side, the
// quantity, the limit and the deadline. Its ticket has the account's nonce, the fees, the gas limit,
// the chain's lead over our clock, and a fingerprint of the settings. All of it is durable in the
// ledger before the transaction is submitted.
//
// Signatures are deterministic (RFC 6979). So the same order always gives the same bytes and the
// same hash, and the hash identifies the order. The nonce prevents an order from executing twice,
// or together with another order that has the same nonce.
//
//	sell  swapExactTokensForTokens: all of the quantity in, at least quantity * limit * (1 - fee) out
//	buy   swapTokensForExactTokens: exactly the quantity out, at most quantity * limit / (1 - fee) in
//	burn  transfer to the burn address, or burn(uint256) of the quote token
//
// A buy fixes the output amount, because an order is for a quantity of base. With a fixed input
// amount, a favorable price move would fill more than was ordered. The limit is a price without the
// pool's fee. The fee is economics.feeBpsBuy or feeBpsSell, and must be the pool's (30 for Uniswap
// V2). Amounts are integers of the tokens' smallest units. Every division is rounded against the
// trade.
//
// # Order status
//
// [Venue.Do] first simulates the transaction on the node and estimates its gas. A swap that would miss
// its limit is Cancelled, as an unfilled order at an exchange is, and is never submitted. Nor is a buy
// whose gas could exceed [Config.MaxBuyGas], or whose exit could not be paid or is not approved.
// Anything else that would revert is Rejected, and so is all that the key's owner does not allow
// (package credential).
//
// A submitted order is Pending until its receipt is final: see finality.go. Then its fills come from the
// receipt's Transfer logs, once, with the gas. A swap that reverted is Cancelled, with its gas.
//
// A sale or a burn that misses a block is offered again with a higher tip: see rising_offers.go. A buy
// is never submitted twice. A transaction cannot be withdrawn, so Cancel only returns its status. An
// order whose reply was lost is Ambiguous until the next query.
//
// An order ends without a receipt only if it can no longer be executed. That means that another
// transaction used its nonce, or its deadline passed, in a final block. The node must also have no log
// of its transfers. Such a transaction may still be mined later, and revert. The ledger keeps its hash,
// and its gas is booked with the next transaction.
//
// # Limitations
//
// Approvals are not orders. The user grants them with a separate command, for stated amounts
// ([Venue.Approve]). The node is trusted (package evm). A reorganisation that changes the last booked
// transaction is detected, but the books are not corrected. Fee-on-transfer and rebasing tokens are not
// supported.
//
// An attacker who sees a pending transaction can sandwich it, up to its limit price. Use a node
// that keeps transactions private, and tight slippage limits.
package uniswapv2
