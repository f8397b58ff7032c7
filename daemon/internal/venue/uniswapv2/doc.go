// Package uniswapv2 trades a pair of tokens through a Uniswap V2 router on an EVM chain. Forks with
// the same interface work too.
//
// Start reading at [Venue.Do].
//
// # Orders as transactions
//
// An order is a transaction, derived from the order alone. Its [core.Action] has the side, the
// quantity, the limit and the deadline. Its ticket has the account's nonce, the fees, the gas
// limit, the chain's lead over our clock, and a fingerprint of the settings. All of it is durable
// in the ledger before the transaction is submitted.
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
// [Venue.Do] first simulates the transaction on the node and estimates its gas. A swap that would
// miss its limit is Cancelled, as an unfilled order at an exchange is, and is never submitted. Nor
// is a buy whose gas could exceed [Config.MaxBuyGas], or whose exit could not be paid or is not
// approved. Anything else that would revert is Rejected, and so is all that the key's owner does
// not allow (package credential).
//
// A submitted order is Pending until its receipt is final: see finality.go. Then its fills come
// from the receipt's Transfer logs, once, with the gas. A swap that reverted is Cancelled, with its
// gas.
//
// A sale or a burn that misses a block is offered again with a higher tip: see rising_offers.go. A
// buy is never submitted twice. A transaction cannot be withdrawn, so Cancel only returns its
// status. An order whose reply was lost is Ambiguous until the next query.
//
// An order ends without a receipt only if it can no longer be executed. That means that another
// transaction used its nonce, or its deadline passed, in a final block. The node must also have no
// log of its transfers. Such a transaction may still be mined later, and revert. The ledger keeps
// its hash, and its gas is booked with the next transaction.
//
// A start compares the wallet with the ledger, which may be new or an old copy: see unrecorded_swaps.go.
//
// # Deadline, gas and fills
//
// An order's deadline is in whole seconds of the chain's time. An order that could not be mined in
// time is not submitted. A node is unavailable if its latest block is older than ten block times,
// and than 30 s. If that block is ahead of our clock, by up to 10 minutes, deadlines count from the
// block.
//
// The gas limit covers the node's estimate and gasMarginBps, and is 1,200,000 until an estimate
// requires more. The account's native coin must cover it at the transaction's price. If a wallet
// with coins can't, a sale's limit and price are cut to what it can pay. A transaction that runs
// out of gas is booked as rejected with its gas, and the next one doubles the limit.
//
// The tip is the node's suggestion, but at least a tenth of the base fee. A sale's tip is also at
// least a hundredth of maxGasPriceGwei, and that of the exit after a ledger failure a tenth. The
// fee cap is twice the base fee and the tip, but at most halfway to maxGasPriceGwei, so that a
// replacement has room. An offer without that room tips all of maxGasPriceGwei. Both are 25 % above
// an earlier order with the same nonce that may still be pending. After a sale has reverted, the
// next one begins at its tip.
//
// Amounts paid are rounded up to 1e-9, and amounts received down. Gas is booked in quote units,
// rounded up. The decimals are read from the tokens, and may be at most 36. Nothing is bought or
// burned unless the quote token's decimals are those of token-decimals in the Secret. A part of a
// burn below the token's precision stays in the account, although the ledger books it as burned.
//
// # Limitations
//
// Approvals are not orders. The user grants them with a separate command, for stated amounts
// ([Venue.Approve]). The node is trusted (package evm). A reorganisation that changes the last
// booked transaction is detected, but the books are not corrected. Fee-on-transfer and rebasing
// tokens are not supported.
//
// An attacker who sees a pending transaction can sandwich it, up to its limit price. Use a node
// that keeps transactions private, and tight slippage limits.
//
// If a node restarts its own delay at each replacement of a transaction, the rising tips slow a
// sale. The gas of an expired exit that was sent after the ledger had failed is booked only if the
// node still has that block's state at the next start. After a restart during a buy, the position
// can be unknown for about 32 s.
//
// The gas of a fallback exit that reverted is not booked if the node's response for its block
// exceeds 4 MiB.
package uniswapv2
