// Package prove is the explicit-state model checker behind taud spec prove. It explores every
// reachable state of the specs and of the daemon's own decision code. For each discipline, it
// reports that the discipline holds in all states. It stops at the first counterexample.
//
//	report, err := prove.Prove(ctx, specs, limits, prove.Options{Audit: prove.DefaultAudit})
//
// Start reading at [Prove]. The table statements lists what an agent can never do, one [Discipline]
// each.
//
// # Terms
//
//   - A discipline is a property to prove, such as that no buy uses stale prices.
//   - Specs are named by their numbers: 01, 02, 03 and 06 cross-check the guards, 04 monitors
//     invariants, 05 monitors liveness, and 07 and 08 adapt the entry and the exit for the kernel.
//   - A row is the input of a spec for one step.
//   - A node is an abstract state. It consists of a book, or trading state (position, orders and
//     kernel), and counts, or tick counters (everything that counts ticks).
//   - A move is a transition: a tick, an execution step, a venue response or a restart. A choice is
//     what the environment does in a move. A choice without a fault is marked faultFree.
//
// # What is explored
//
// The code under test is the code that trades, and there is no separate model. It consists of the
// nine specs in the embedded engine, and of the coordinator: core.Assess, core.Consult,
// core.Decide, core.Execute, core.ApplyOutcome and core.ApplyBoot, which operate on complete
// core.State values.
//
// The environment is nondeterministic, at every step and in every combination:
//
//   - Prices are fresh, one source short of a quorum, or absent. The rule for an outage is the
//     strict one, a grace that is over or not, or the hold under an open exchange stop. Any tick
//     may have any of them, so one proof covers all, and an outage of any length. The price is low
//     or not, and above the target or not. The same goes for trend, volume and profit.
//   - The signal is the built-in one, or a user strategy that may propose anything. Any tick may
//     have either, so one proof covers both. Any tick may be the unlock tick, which asks no
//     strategy. The nonce discipline shows that it never buys after a sale.
//   - The loop finds no anomaly, one that starts an Auto quarantine, or one that starts a Manual
//     one. There may also be a drawdown, a position above its limit, or a stop that is hit.
//     That may be the strategy's own stop or target, and its last response may have been keep.
//   - There may be a warning. The market may be closed for buys, or for sells too.
//   - The account has funds for a buy or not. The position's balance is whole, half, gone or
//     unknown.
//   - The Lease is held, about to expire, or lost. A verdict may be missing, and two engines may
//     disagree.
//   - The user may order flatten, or release the quarantine.
//   - The venue may report any status for every order and burn, immediately or later. See
//     responses.
//   - A change of the exchange stop may be confirmed, fail, stay unclear, or end as a cancel
//     because the venue rejects it. The sale that it makes may fill, fill in part or rest. The
//     price may fall below a resting sale's limit at a step. New terms may also show without a
//     request.
//   - Any number of execution steps may happen between two ticks, with or without a confirmed
//     breach, a risen trailing stop, a signal to sell a part, and any balance and Lease. Each may
//     place an exchange stop or not, so one proof covers agents with and without one. See
//     model_between_ticks.go.
//   - The process may crash after any record. Its state is then encoded, decoded and booted from.
//     The fallback exit may turn out to have been submitted, and startup reconciliation may still
//     be in progress at any tick.
//
// Some events are covered by these choices without being named. A guard error is an external
// anomaly with the same spec inputs. One warning represents all warnings that block a buy. A pushed
// flat stays in effect until the position is closed, which is the same as a strategy proposing flat
// at every tick. A long that waits for its try is the same as one that is proposed at that tick.
// Fees and rounding change only amounts. StopRejected is modeled as a stop that
// would have triggered at once, with an external anomaly at the next tick.
//
// # Abstractions, and why they are sound
//
// Amounts. A position has 0, 1 or 2 units, and the price never changes. Decisions depend only on
// comparisons, so the other numbers are set before every step to make each comparison come out as
// chosen. This over-approximates a real market. A buy is 2 units, whatever its real size. With
// Limits.Share, core derives them from equity, a proposal's size and the venue's step, and a lack
// of funds leaves a buy below the venue's minimum. Cash matters only through that size. A
// strategy's levels, and whether its last response was keep, are set in the same way. Each tick is
// checked to keep them true.
//
// Omitted state. Names, times and totals that no decision reads are omitted, such as order IDs and
// the tick number. So is the kernel's has_burned, if it influences nothing but itself. So is
// Strategy.Stopped, core's record that a stop was hit, which can only block a strategy's buy. Each
// move is checked to preserve these two flags. If one does not, the exploration is repeated with
// them included, so that the trace is a real one.
//
// Equivalent choices. The function reduce maps each choice to a representative. A state has two
// halves, the book and the counts, that interact only through a few bits. So a tick runs once for
// each book and value of those bits. The reduction rules that rely on what the bundled specs do are
// off if any spec differs from them in its parsed form. The others rely only on core.
//
// The package does not rely on these arguments alone. At a sample of the states, an audit draws a
// choice from the full set and runs it on the complete state. If the result is not among the
// explored ones, the proof fails with an error. The tests audit far more often, and also run the
// coordinator from the first boot with its concrete state.
//
// Long limits. Shorter ones represent them, so a quarantine of 100,000 ticks takes no longer to
// check than one of ten. See counter_abstraction.go for the argument. Options.Exact and every
// search for a trace use the real limits.
//
// # What is proven
//
// Most disciplines are safety properties that are checked at each tick: see safety_checks.go. Three
// are liveness properties and need the whole state graph. No position is trapped if the subgraph in
// which an exit is possible has no cycle, and the longest path through it is the reported bound.
// The same goes for a pending exit, whose bound is three ticks. A quarantine ends if its subgraph
// has no cycle and its last anomaly comes within failHoldTicks. The judge checks that clearTicks
// clean ticks then end it. Steps take no time, so a cycle counts only if it has a tick. No bound
// relies on a stop check or a retry: only on the steps that directly follow an order or a cancel.
//
// A correct kernel violates nothing, so it cannot show that the monitors (specs 04 and 05) would
// detect a violation. Both are therefore also explored in isolation, with every input row.
//
// The graph has no loss amounts, trade limit, RiskPolicy, approval or owner's rule. Core enforces
// those whatever the specs say. No proof covers that: the tests in the folder controls try them on
// single ticks.
//
// A discipline can hold merely because its event never happens. The report then marks it as
// vacuous, and lists the events that were reached. With shortened limits, an event counts as
// reached if any abstract run reaches it, and a timeout also needs a hold that is long enough.
// Edited specs must reach each event that the bundled ones reach: see removed_events.go.
//
// A buy must stay possible from every state, on a path without faults: see can_happen_again.go.
//
// The search takes the cheapest paths first. A move costs 1, and a move with a fault or a crash
// costs faultCost. So a counterexample has few faults, and is the shortest with that many. For a
// liveness violation, it is the path to a cycle, followed by the cycle. Tests replay the traces
// with core and the embedded engines.
//
// # What is not proven
//
//   - Arithmetic. The tests of guard and specs show that the guards compute correctly, and that 01
//     and 02 compare correctly. Prove therefore refuses an edited 01 or 02.
//   - Any amount of money. The tests of package budget prove the formulas of the two loss limits
//     with Z3, and package audit checks the books of a ledger.
//   - A sale's price. The price sources in the graph differ only in a step that confirms a stop.
//     So no pending exit waits because a source is stuck, or contradicts the venue's bid. TestSwarm
//     in daemon/test/simulation covers that.
//   - The I/O shell. The tests of loop and ledger show that a record is durable before its order is
//     submitted, and that a restart replays it.
//   - How a venue repeats a lost or late request about an exchange stop, and which limit a step
//     found breached. The tests of loop and the venue conformance suite cover them.
//   - The paper venue's swap. The graph has core.Params.ChangesStop. Without it, core cancels a
//     stop where it would change it, and also one that is unconfirmed. The tests in controls cover
//     that.
//   - The adoption of a buy that was given up, and that fills after all. No buy in the graph fills
//     after its final status. The tests of core and the simulation cover that.
//   - An optional exchange stop, whose rejection keeps the position. Every stop in the graph is a
//     required one. The tests of core and of the Binance venue cover the difference.
//   - The wait for an exchange stop that is about to fill. The graph has no clock, so its exits are
//     never left to the stop, and its bounds do not count ticks within core.Params.StopWaitMS. The
//     same goes for the three seconds that a changed stop gets to sell. The tests in controls check
//     on single ticks and steps when each wait ends.
//   - That an extra tick neither ages a position nor shortens a cooldown, and that a skipped tick
//     does shorten one. Every tick in the graph is a regular one that runs, and its bounds count
//     those. The tests of core and loop cover the difference.
//   - A manual sale. The account in the graph holds no coins of its owner. The tests in controls
//     check that no order follows one, and the tests of core how it is detected.
//   - The amount and the entry price of a long. The tests of core and package audit check them.
//   - That a restart or a venue's response keeps a strategy's levels.
//   - A venue that overfills an order, or sells more than we hold.
//   - A boot with different specs or settings than the previous one.
//   - A manual halt, or a halt after a ledger failure. The tests of loop show that it stops the
//     ticks. A restart resumes the position.
//   - The real Tau binary. Recorded runs compare it with the embedded engine, and package shadow
//     does so at run time.
package prove
