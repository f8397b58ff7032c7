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
//   - An order that the exchange executes after it was given up: [Executor.Sweep].
//   - Coins that have no order after a crash: [Executor.MayGuardEarly].
//   - An order that the ledger lacks, found at a start: Executor.beginComparison.
//   - Such an order, found before a buy: [Executor.PrepareBuy] and strayCheck.
//   - An order's status that contradicts the balances: disputedOrder.
//   - What changes while the exchange is slow: [Executor.SellLife] and [Executor.SeriesIfSlow].
//   - What is submitted if the ledger fails: [Executor.ExitWithoutLedger].
//   - Which orders are reported as left behind: [LeftOrder].
//
// # Guarantees
//
// No order is submitted after the Lease has expired. A buy or a plain sell is submitted once,
// because a second request could execute it twice. If its status is unknown, the venue is polled
// until it is known, or until the user states it: see order_reconciliation.go and
// unresolved_orders.go. The only order without its own intent record is the fallback exit, which an
// earlier record authorized: see ledger_failure_exit.go.
//
// At an exchange, the stop is changed to move it or to sell, and an outcome records its new terms.
// The venue repeats an unclear change, and a stop that it has not confirmed, also after a restart.
// A sale that misses is changed again at once. Package spot says when the stop is cancelled
// instead. If the stop shows terms at a start that the ledger lacks, the ledger may be an old copy.
// The agent then guards its position and pauses: see unrecorded_orders.go.
//
// A buy without a trace stays open for 90 s after its expiry. For seven days after that, the
// exchange is asked for it again whenever the account's coins grow. If it has filled, it is booked
// and sold: see late_orders.go. A sell that the exchange can't find is compared with the balances
// before another order follows.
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
// such a report about a sell at once.
//
// A repeated stop can sell the owner's coins if the price reaches its trigger within seconds, and
// the balances lag or the first request arrives late. A change overwrites an edit of the stop that
// no query has seen yet. If a sale misses and the daemon then dies, the sale rests as a limit
// order, which does not sell in a further fall. The coins of a buy that fills after it was given up
// have no stop until a sweep finds them.
//
// The daemon can book its position as sold by hand, and stop guarding the coins, if all of this
// happens between two ticks: the owner cancels the exchange stop, deposits as many coins as the
// position has and sells that quantity, and the exchange wrongly reports a balance of 0.
//
// While the daemon checks whether to cancel the exchange stop for a slow sale, the status shows
// that stop as being cancelled, even if it is then kept.
package execution
