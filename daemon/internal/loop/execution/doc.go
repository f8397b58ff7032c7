// Package execution submits, polls, cancels and reconciles an agent's orders, and submits the
// fallback exit. It decides nothing: it carries out the open intent in core's state and records
// what the venue reports. It knows nothing of ticks. Between them, Execute runs core's execution
// steps, which sell and manage the exchange stop: see execution_steps.go and
// exchange_stop_reconciliation.go.
//
// Start reading at [Executor.Submit]. The file of each function or type below states the whole
// rule:
//
//   - An order whose response was lost: [Executor.Reconcile].
//   - An order that the ledger lacks, found at a start: Executor.beginComparison.
//   - Such an order, found before a buy: [Executor.PrepareBuy] and strayCheck.
//   - An order's status that contradicts the balances: disputedOrder.
//   - What changes while the exchange is slow: [Executor.SellLife] and [Executor.SeriesIfSlow].
//   - What is submitted if the ledger fails: [Executor.ExitWithoutLedger].
//   - Which orders are reported as left behind: [LeftOrder].
//
// # Guarantees
//
// An order is submitted once, and never after the Lease has expired. If its status is unknown, the
// venue is polled until it is known, or until the user states it: see order_reconciliation.go and
// unresolved_orders.go. Sending the order again after a timeout could execute it twice. The only
// order without its own intent record is the fallback exit, which an earlier record authorized: see
// ledger_failure_exit.go.
//
// # An order's life
//
// An order lives for the longer of tick.interval and tick.deadline, but at most twice
// tick.deadline, and never beyond the Lease. That time starts after the specs are evaluated, and
// the duration of the last commit is added. At a slow exchange, a sell or a stop lives longer.
//
// # Limitations
//
// The caller must commit an intent before it calls Submit. A request that is in flight when the
// process dies cannot be recalled. Its intent stays open in the ledger and blocks new risk until
// the venue reports its status. The venue's final report is trusted. The doc of each venue's
// package says what it guarantees.
//
// If the exchange reports both the balances and an order's status wrongly, the daemon believes
// them. Without an exchange stop it believes the balances alone, and sells a position whose coins
// seem to be missing. If the exchange reports a filled order as unfilled for more than a minute,
// the daemon can buy a second position, or sell the owner's coins. After a restart, it believes
// such a report about a sell at once. And if the response to a sell was lost, it believes an
// exchange that can't find that sell.
//
// The daemon can book its position as sold by hand, and stop guarding the coins, if all of this
// happens between two ticks: the owner cancels the exchange stop, deposits as many coins as the
// position has and sells that quantity, and the exchange wrongly reports a balance of 0.
//
// While the daemon checks whether to cancel the exchange stop for a slow sale, the status shows
// that stop as being cancelled, even if it is then kept.
package execution
