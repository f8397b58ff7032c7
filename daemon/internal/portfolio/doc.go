// Package portfolio runs all agents of one file in one process, on a host. Each keeps its own loop,
// ledger, capital and limits. They share two ports and the heartbeat. Every file is a portfolio,
// also one with a single agent.
//
// Start reading at [Run]. The file alone does not decide which agents run: deleting a market from
// it would then leave that market's position without a daemon. The function newPlan has that rule,
// and plan.mountInboxes decides which agent gets a pushed proposal.
//
// # Guarantees
//
// An agent that halts, panics or hangs does not stop another. No edit of a portfolio's file leaves
// a Live position without a daemon, as long as the file keeps its path, or moves together with its
// data folder.
//
// # Limitations
//
// Running out of memory ends all agents. One that hangs is reported, and is not restarted.
package portfolio
