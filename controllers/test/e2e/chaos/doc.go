// Command chaos breaks a real cluster of two nodes under agents that trade, and then reads what the
// exchange received. `make chaos` starts the cluster and runs it; docs/internals/testing.md
// explains the table.
//
// A round is one agent with an exchange account of its own and one thing that goes wrong. Rounds
// that need the same fault of the whole cluster run concurrently, as a group. The rounds are
// listed in the table groups. The exchange runs in this process.
//
// The exit code is 0 if nothing was wrong. It is 1 if a count is above 0 or if a round shows
// nothing. It is 2 if the command could not run.
//
// Begin reading at run, and then at the table groups.
package main
