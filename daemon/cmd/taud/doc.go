// Command taud is the tick daemon and the tools around its ledger.
//
//	taud init      write a manifest that is ready to run, and a strategy
//	taud run       tick until SIGTERM or a halt command
//	taud check     explain the configuration without starting anything
//	taud status    show what the local daemon is doing
//	taud why       show a tick's signal, and why nothing was bought
//	taud halt      kill switch: stop the local daemon's ticks, and keep it from starting again
//	taud flatten   sell the position now, and buy nothing until taud resume
//	taud pause    buy nothing until a resume
//	taud resume   end a pause, flatten or halt, and a quarantine
//	taud approve   approve the buy that waits under an ID
//	taud allowance let a Uniswap V2 router spend the account's tokens, before the first trade there
//	taud download  download an exchange's candles for a backtest
//	taud backtest  run a recording through the loop, print the results
//	taud replay    run core and specs again from a ledger's records, compare every byte
//	taud ledger    verify, show, prove, verify-proof, export, backup, restore, repair, rotate-key
//	taud spec      check, run and prove specs
//	taud version
//
// Commands that need an agent read its TauDaemon manifest from --config FILE, agent.yaml by
// default. Settings of the machine are flags, each with a TAUD_ variable.
// See docs/host.md, and each command's --help.
//
// Exit codes: 0 success, 1 a check failed (tampered, diverged, refuted, a command that changed
// nothing), 2 inconclusive (usage, unreadable input, bad configuration, no response). In a pod
// (POD_UID set), run does not exit on errors that a restart cannot fix: it halts, keeps serving,
// and reports why. Outside a pod, a manually halted run exits with 0, and a start while that halt
// is in force exits with 2.
package main
