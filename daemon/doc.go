// Package daemon is an overview of taud, the tick daemon. It contains no code except the test that
// enforces the import rules between the packages below it. CONTRIBUTING.md lists which file
// implements which rule.
//
// Decision logic. These packages are pure: they use no clock, file, network, randomness, goroutine,
// map iteration or floating point, so the same input always gives the same output.
//
//	fixed       fixed-point money: 64 bits of 1e-9 units, explicit rounding, overflow is an error
//	tau/lang    the Tau language: parser, checker, evaluator
//	tau         the interface of spec engines, and the embedded engine
//	core        the tick: from observation and verdicts to state and decision
//	  guard     freshness, profit, failure echo, cooldown, risk
//	  signal    the built-in signal: price band, target, volume, trend
//	  solver    break-even price and trade size after all costs
//	  contract  the streams between the daemon and the nine specs
//
// I/O. These packages make no risk decisions.
//
//	config      reads the manifest, and derives the configuration from it
//	tau/process runs the user's Tau binary; tau/shadow compares two engines
//	engine      assigns each spec to an engine
//	oracle      price sources: http, pyth, chainlink, uniswapV2, recorded, simulated
//	venue       the exchanges' APIs: paper, binance, kraken, uniswapv2
//	ledger      records, hash chain, Merkle tree, proofs, backup
//	replay      replays a ledger, for crash recovery and for audits
//	command     manual requests on the daemon's machine: halt, flatten, release
//	strategy    user strategies: a subprocess, an HTTP service, or pushed proposals
//	httpx       the hardened HTTP client, server limits and root certificates
//	sandbox     Landlock and seccomp for programs that the daemon does not trust
//	terminal    escapes untrusted text where it is printed
//	lease       leader election and fencing
//	execution   submits, polls, cancels and reconciles orders; the fallback exit
//	preflight   checks the manifest against the venue before the first buy
//	loop        the nine steps of a tick, around core; emits a TickEvent
//
// Built on the loop and the core:
//
//	report      HTTP status, metrics, the web page and notifications
//	agent       the process lifecycle: recover, take the Lease, run, halt
//	backtest    runs the loop on recorded market data
//	proof       the request for a proof of a user's specs, and its result
//	prove       model-checks every reachable state of core and the specs
//	cmd/taud    flags and printing
package daemon
