// Command taud is the tick daemon and the tools around its ledger.
//
// Start reading at rootCommand, which builds the tree of commands. The page
// docs/reference/commands.md is generated from their help.
//
// Commands that need an agent read its TauDaemon manifest from --config FILE, agent.yaml by
// default. Settings of the machine are flags, each with a TAUD_ variable.
//
// Exit codes: 0 success, 1 a check failed (tampered, diverged, refuted, a command that changed
// nothing), 2 inconclusive (usage, unreadable input, bad configuration, no response). In a pod
// (POD_UID set), run does not exit on errors that a restart cannot fix: it halts, keeps serving,
// and reports why. Outside a pod, a manually halted run exits with 0, and a start while that halt
// is in force exits with 2.
package main
