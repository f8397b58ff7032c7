// Package daemon is the map of taud, the tick daemon. It holds no code, but the test that keeps the
// imports of the folders below it in order. CONTRIBUTING.md says which file decides what.
//
// What decides. These packages are pure: no clock, file, network, randomness, goroutine, map order
// or float. The same input gives the same output.
//
//	fixed       money: 64 bits of 1e-9 units, explicit rounding, overflow is an error
//	tau/lang    the Tau language: parser, checker, evaluator
//	tau         the interface of engines that run a spec, and the embedded engine
//	core        the tick: from observation and verdicts to state and decision
//	  guard     freshness, profit, failure echo, cooldown, risk
//	  signal    the built-in market bits: price band, target, volume, trend
//	  solver    break-even price and trade size under all costs
//	  contract  the streams between the daemon and the nine specs
//
// What touches the world. These packages decide nothing about risk.
//
//	config      taud.toml, read and checked
//	tau/process the user's Tau binary; tau/shadow runs two engines side by side
//	engine      which engine runs which spec
//	oracle      prices: http, pyth, chainlink, uniswapV2, recorded, simulated
//	venue       where orders go: paper, kraken, uniswapv2
//	ledger      records, hash chain, tree, proofs, backup
//	replay      runs a ledger again: for recovery and for audits
//	command     a person's requests on the daemon's machine
//	strategy    a strategy of the user's own: a program, a service, or those who push
//	connections bounds the connections of the daemon's servers
//	lease       leader election and fencing
//	report      HTTP status, metrics, the web page and notifications
//	loop        the nine steps of a tick around core
//
// What uses the loop or the core for something else.
//
//	backtest    a recording through the loop
//	prove       every reachable state of core and specs
//	cmd/taud    the program
package daemon
