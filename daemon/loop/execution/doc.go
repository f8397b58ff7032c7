// Package execution submits, polls, cancels and reconciles an agent's orders, and submits the
// fallback exit. It decides nothing: it carries out the open intent in core's state and records
// what the venue reports. It knows nothing of ticks. Between them, Execute runs core's execution
// steps, which sell and manage the exchange stop: see execution_steps.go and exchange_stop_reconciliation.go.
//
// # Guarantees
//
// An order is submitted once, and never after the Lease has expired. If its status is unknown, the
// venue is polled until it is known, or until the user states it: see order_reconciliation.go and unresolved_orders.go.
// Sending the order again after a timeout could execute it twice. The only order without its own
// intent record is the fallback exit, which an earlier record authorized: see ledger_failure_exit.go.
//
// # Limitations
//
// The caller must commit an intent before it calls Submit. A request that is in flight when the
// process dies cannot be recalled. Its intent stays open in the ledger and blocks new risk until
// the venue reports its status. The venue's final report is trusted. See docs/internals/venues.md for what
// each venue guarantees.
package execution
