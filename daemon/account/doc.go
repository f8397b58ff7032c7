// Package account runs all agents of one file in one process, on a host. Each keeps its own loop,
// ledger, capital and limits. They share two ports and the heartbeat. Every file is an account,
// also one with a single agent.
//
//	plan.go   which agents run, and with which manifest
//	check.go  what the agents of a file may not share
//	run.go    the process
//	serve.go  the two ports
//	inbox.go  which agent gets a pushed proposal
//
// # Guarantees
//
// An agent that halts, panics or hangs does not stop another. No edit of an account's file drops the
// guard of a Live position, as long as the file keeps its path.
//
// # Limitations
//
// Running out of memory ends all agents. One that hangs is reported, and is not restarted.
package account
