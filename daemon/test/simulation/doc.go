// Package simulation tests the whole daemon under random faults. It runs agent.Run with the real
// loop, gates, Lease protocol, ledger, logger, HTTP transports and exchange clients. Time is that
// of testing/synctest, and connections are in memory, with TLS and HTTP/2.
//
// A seed draws a script: a set-up and a list of events, such as
//
//	binance 5s stop cluster: hold lostreply=cancel fall=700 wait=3s crash=torn
//
// After the last event, every run ends in the same way:
//
//  1. The faults that rule out a sell end, and the price falls through the stop. The agent must
//     sell, although its log may still be blocked and its clock wrong. If a command forbids buys,
//     it must then stay flat.
//  2. All faults end, and the user releases the agent. It must buy again, and place its exchange
//     stop.
//  3. The daemon is stopped. Its ledger must verify, replay, and agree with the exchange. Its
//     history must have the trades of taud trades, and each quarantine with its cause.
//
// A third of the seeds have loss limits that they can reach, and with -limits all do. Package
// losstest judges the exchange's fills against them. The limits are lifted before step 2.
//
// In a fifth of the seeds, and with -parts in all, the strategy sells parts, names an amount and
// waits for a price. The same holds for the twin runs.
//
// A seventh of the seeds in a cluster, and with -longlease all seeds, have a Lease of five minutes,
// and a fall during a long outage of the API server. An outage excuses a missed stop only in the
// Lease's last 10 s and after them, or if the daemon has restarted or halted since its last
// renewal.
//
// In a ninth of the seeds at Kraken, and with -deadkey in all seeds, the owner deletes the key, and
// provides a new one up to twelve minutes later. The dead key may be sent ten times in ten minutes.
//
// With -archive every seed has an archive. Its store fails, and on an exchange its volume is lost
// or damaged, which is no cause to sell. The store may still fail in step 1, unless the volume
// needs it. Step 3 judges the fetched archive. The user repeats a command only if it was lost
// before it was archived.
//
// Each exit needs a cause that is in force, or has just ended: see exit_causes_test.go.
// Stale prices are none while an exchange stop rests.
// A fault can extend that time, but does not begin it. The built-in signal's sells are not judged.
//
// Begin reading at TestSimulation, and then at world.play, which runs one script.
//
// # An order at all times
//
// In every run at an exchange, a position may lack an order that would sell it in a fall for at most
// three seconds. guard_invariant_test.go has the exceptions, and -v prints how often each applied. In
// a sixth of the seeds above, the exchange may treat a change of the stop otherwise than we assume.
//
// TestGuard draws one step of a trade: the buy, a move of the stop, a flat, a gap or a partial exit.
// Its families say what goes wrong in that step. A decided exit may take ten seconds.
//
//	go test ./daemon/test/simulation -v -run 'Guard$' -guard 'one share' -seeds 0-500 -timeout 1h
//
// # Falls
//
// A seed also draws a fall: a slide or a gap, with overloads, a lagging quote and hostile levels of
// the strategy. It runs twice, once with a daemon that is killed at the event "fork". By the
// exchange's books, the running daemon may lose a tenth of a percent of the position more. Four
// exceptions are counted: a swap that fails after its validation, a gap that recovers, a gap that
// passes only the stop that the running daemon has raised, and a sale after which the price rises
// without having reached the dead daemon's stop. Half of the falls have an outage, and so has every
// seed with limits. A fall that it hid must be sold within 15 s of the exchange's return.
//
//	go test ./daemon/test/simulation -v -run DeadOne -seeds 0-2000 -timeout 1h
//
// # Twin runs
//
// A seed also draws an ordinary day for a file of taud init, Live, with at least 20 events:
// outages, sleep, restarts and edits. One meets each hourly close. The exchange's fills are
// compared with those of a twin that is left alone, and polls its prices. Each of these counts must
// be 0:
//
//	needless orders  a fill that neither the signal nor the price explains
//	missed orders    a trade of the other twin is still missing a minute after the event
//	manual steps     the daemon has exited, or waits for a command
//	false statuses   a minute after the event, /statusz or the heartbeat still shows it
//	extra messages   more than one problem and one all-clear for an event
//	wrong books      while flat, realized PnL or the CSV's sum is a cent off the trades' cash flow;
//	                 while long, the stop is a step off the agent's coins
//	own coins sold   the agent has sold coins of the owner, in a case that no limitation names
//
// The owner deposits, withdraws and sells their own coins. On one day of five, they also cancel the
// stop and sell all, a part or more than the position, up to 150 s later. Their orders fill
// at once. TestManualSales has such a sale in each seed, and no twin.
//
// On two other days of five, another program and another market's agent use the account. Each has a
// resting stop order, and cancels one more at every event. The program's order IDs are UUIDs.
//
// Some events meet a move of the trailing stop, or an exit. The exchange then fails one change. Or it
// rejects changes, and refuses stops, frees the coins late, or ignores a cancel. By its books, the
// coins may lack a stop for a second, and a few more if they are not free. The test prints how often
// each event met its request.
//
// Sizes and prices must agree too, unless an event puts a trade off until the price has changed, or
// the owner sells. Two things are allowed: a sale that is held up has a message of its own, and a
// process that starts more than a tenth of a candle after its close buys at the next one.
// A restart of the strategy lasts until the daemon repeats its request.
//
//	go test ./daemon/test/simulation -v -run 'Twins$' -seeds 0-500 -timeout 1h
//
// A day has one trade in each market, or two without a cooldown. The strategy is a service. Timers
// keep running in sleep, as after SIGSTOP, and a closed terminal is a stop whose log fails.
//
// # Timed twins
//
// A seed of timing_test.go has two runs in the twins' world. Five seeds of seven tick hourly or
// daily. The runs are judged by the exchange's books and by the notifications that arrive:
//
//   - Restarts, sleep, pushes, commands and an edit of tick.interval never bring a timed exit or
//     the end of a cooldown forward, compared with a twin that is left alone. Each downtime may
//     delay a limit by its own length, up to one interval, and an edit by one new interval.
//   - Each accepted long buys within six minutes of running time, or the owner is told why not. The
//     script must confirm that reason. No long buys after five minutes, or after such a message.
//
// The test counts the limits and the longs that it has judged and excused. To save CPU time, both
// daily twins are stopped while nothing is due, except with -nonstop. No clock is wrong in these
// runs.
//
//	go test ./daemon/test/simulation -v -run 'TimedTwins$' -seeds 0-200 -timeout 1h
//
// # Signals
//
// A signal run checks that every closed candle and every accepted push has a visible end: it is
// carried out, it is denied for a reason that is true, a later signal replaces it, or the owner is
// told. It uses the twins' world. The strategy starts slowly, answers slowly, hangs, fails and
// recovers, or it pushes several signals at once. The daemon restarts, and the venue sometimes asks
// more than a buy's limit. Five seeds of nine have an interval that taud init writes. The run is
// judged by the strategy's requests, the exchange's books, the status, the messages and the ledger:
//
//   - A request stays open for a minute. A failed one is repeated on time, and an answered one
//     never.
//   - A flat sells. A long buys once, unless it is too late. Each order needs such a cause.
//   - A long that misses has three orders and then one message, and starts no quarantine.
//   - A position has every stop that was pushed for it, whatever keep follows.
//   - A strategy is shown as down, with one message, only and always after two minutes of failure.
//
// One documented case is excused and counted: candles that miss in a row share one message for half
// an hour. No signal sells a part, or waits for a price or an approval.
//
//	go test ./daemon/test/simulation -v -run VisibleEnd -seeds 0-150
//
// # The owner
//
// In manual_trading_test.go, an owner acts in the exchange's app three to seven times while the
// agent holds a position, also while the daemon is down or offline. The balance sometimes reads too
// low for a minute. By the exchange's books, a position that the available balance covers must have
// its stop within a minute, and a flatten or a fall must sell it. Any other position must be
// announced, and shown as unguarded. No sale is booked without a shortfall or a pause, and no
// write-off gives room back. The test counts the runs that sell coins of the owner's, by the
// documented case that explains each.
//
//	go test ./daemon/test/simulation -v -run OwnerWho -seeds 0-150
//
// # Disagreements
//
// In disagreement_test.go, the account also holds coins of the owner, and a seed draws some of
// these, with ticks from 15 s to 24 h, and with or without an exchange stop:
//
//   - An old copy of the data folder, or none, after the agent has bought, sold or moved its stop.
//   - A key of another account for a while, perhaps with restarts and a fall meanwhile.
//   - A rotated key of the same account.
//   - One kind of response that is wrong for a while: empty balances, empty lists of orders, or a
//     status that says cancelled, unfilled or not found.
//
// By the exchange's books, the agent never holds two positions, never sells the owner's coins,
// sends the other account no order, and leaves no stop order without a position. It sells only for
// a fall or a signal, and then within 15 s, or 90 s around a disruption. If its ledger lacked an
// order, it shows that and buys nothing. Otherwise it never pauses, and it never halts. A wrong key
// shows as Stalled, with one message from each process. Each run ends with a buy, if the agent may
// buy, and a gap.
//
// The exceptions are the known limitations in disagreement_checks_test.go, and the test prints how
// often each applied. With ticks of an hour or more, signals are pushed, and a restart stands in
// for the wait for a tick. A snapshot with memory is a marked stop order that appears while the
// daemon runs.
//
//	go test ./daemon/test/simulation -v -run 'Disagreements$' -seeds 0-150
//	go test ./daemon/test/simulation -run DisagreementScript -disagreement 'kraken 1m stop: buy key=empty'
//
// # Single errors
//
// In exchange_errors_test.go, the exchange refuses one order of a trade with one of the errors that
// its driver knows, or with an unknown one. Its books must end as they do without the error, unless
// the error is a duplicate ID, or a stop that would trigger at once. The same holds if it frees the
// coins of a cancelled stop up to 20 s late. make test-full tries every error, also on validations,
// cancels and queries. The earlier tiers run samples. No seed draws the lag, but -freelag adds it.
//
//	TAUDAEMON_FULL=1 go test ./daemon/test/simulation -run OfAnyClass -timeout 1h
//
// # The sweep
//
// The sweep changes one member of the exchange's responses for a whole trade: it is dropped, null,
// of another type, or an unknown word. A member of an order is also changed in all endpoints at
// once. In one plot the stop moves, the daemon crashes, and the user flattens. In another, replies
// are lost and the stop fills. Each runs again with a change that begins once the stop rests.
//
// By the exchange's books, no run may buy twice, sell the owner's coins, or have two stops. One
// that leaves coins without a stop for a minute must notify the owner, and its change must fail the
// preflight or the rehearsal. Lesser harms, such as no buy or a blocked exit, are allowed only for
// the members in response_sweep_required_test.go. The other members are changed in groups, except
// with -alone and in make test-full. The earlier tiers run samples.
//
//	go test ./daemon/test/simulation -v -run 'Sweep$' -sweep . -timeout 1h
//	go test ./daemon/test/simulation -v -run 'Sweep$' -sweep 'kraken fill drop any/order .fee' -args -trace
//
// # The swarm
//
// The runs above draw many faults, but nearly one manifest. A seed of the swarm draws a trial: a
// valid manifest from the whole schema, one to five price sources, a few faults, and one move of
// the true price after the buy. Every odd seed has a faulty source and a stop-loss. Some trials
// have a second trade or a RiskPolicy, and some trade on a chain.
// The exchange's books and the true price must show these properties:
//
//  1. If the price stays below the stop for a minute and one stop check, the position is sold.
//  2. A flatten, or a flat that the daemon has received, sells within a minute.
//  3. The loss stays within both limits, if the fees are right, and if there is no stop or the
//     price and every sale stayed above the floor.
//  4. A standing long buys.
//  5. Nothing is sold without a cause in the price, the manifest or a command.
//  6. A dip at the venue alone is never sold below the floor, except after a flatten. A Paper agent
//     sells near the true price.
//  7. A buy with which a delay begins, or whose status or cost is late, gets its exchange stop.
//  8. No order of a pod can arrive after its Lease has expired.
//  9. No coin of the owner is sold.
//  10. While statuses are late, a cancelled stop is replaced by a sell or a new stop within 15 s.
//  11. Once the late statuses have arrived, the ledger passes the audit, and has every fill.
//  12. A sale in the app after a cancel of the stop is booked to the cent, and the agent pauses.
//
// The minute begins when the venue works again. It is 90 s after a lost request, a crash or a step
// of the clock, and 70 s longer if a price is false. A stop that is checked less often than every
// five minutes is not judged by property 1, nor are the built-in signal's sales by property 5.
//
// The table in swarm_exceptions_test.go has the cases in which a property need not hold. Each must
// be a known limitation, and the test prints how often each applied. A new field of the manifest
// needs values in swarm_values_test.go. Add the trial of a bug to swarm_cases_test.go.
//
//	go test ./daemon/test/simulation -v -run 'Swarm$' -seeds 0-1500 -timeout 1h
//	go test ./daemon/test/simulation -v -run SwarmTrial -trial 'kraken KC gap none; stuck@1; risk.stopLossBps=300'
//
// # Lasting faults of sources
//
// With the option wait, the faults of the sources last for seven minutes before the price moves,
// which is longer than the grace of an outage. A Paper agent is also compared with a Live twin:
// both must sell for the same reason.
//
//	go test ./daemon/test/simulation -v -run 'LastingFaults$|LiveTwin$' -seeds 0-1000 -timeout 1h
//
// # Gaps on paper
//
// In paper_gaps_test.go, the price slides or jumps while a Paper agent and its Live twin are
// asleep, off or offline, for minutes or days. By the exchange's books, both must end with the same
// sale, at the same price and time. The trade on paper must be marked as unwatched exactly if it
// met an outage, a jump within a candle, or no candles.
//
//	go test ./daemon/test/simulation -v -run 'AfterAGap$|WhatAGapCosts' -seeds 0-500
//
// # Backtests on ledgers
//
// In ledger_backtest_test.go, the ledger of a Paper seed is backtested with its first manifest.
// Every trade must be the recorded one, unless a note names its tick and the cause. The test prints
// both counts. The trait flaky is left out, because no manifest can turn it on. With -keepflaky, a
// rare ledger differs without a note.
//
//	TAUDAEMON_FULL=1 go test ./daemon/test/simulation -v -run PaperLedgersOfManySeeds -seeds 0-200
//
// # Late sources
//
// A seed of late_sources_test.go draws a source that hangs, on any venue and at any phase of the
// ticks, and then a stop, a flatten or a flat. Its sell order may come 3 s later than that of a
// twin whose source fails at once.
//
//	go test ./daemon/test/simulation -v -run 'HungSourceDelaysNoExit$' -seeds 0-1000
//
// # Delays
//
// The swarm and the falls also run with a delay of 1 to 20 s, for the exchange's private or public
// calls, its handshakes, the price sources, the disk or the API server. The delay lies before or
// after a request's effect, or is drawn for each request. A sale may then take longer by
// delays.allowance. Both tests print the longest time for which coins had no stop. A slow fall may
// lose more than a dead daemon only if it begins too late for the daemon to see it before the
// cancel.
//
//	go test ./daemon/test/simulation -v -run 'SwarmWithDelays$|TestSlowFalls' -seeds 0-1000 -timeout 1h
//	go test ./daemon/test/simulation -v -run SwarmTrial -trial 'kraken KC gap flatten; delay=private+tls/random/8s'
//
// # Ordinary days
//
// The swarm also runs with what users meet on ordinary days. The exchange is up to 40 bps dearer
// than the other sources, and responds in 50 to 800 ms, with spikes of 2 to 5 s. The owner has
// coins in the account. Kraken's statuses are up to a minute old. Its balances may be as old, and
// may hide a stop's hold. An account without other coins has dust, and either exchange may show a
// fill's cost as 0 for up to 50 s.
//
//	go test ./daemon/test/simulation -v -run 'SwarmOnOrdinaryDays$' -seeds 0-1000 -timeout 1h
//
// # Sales in the app
//
// In swarm_app_sale_test.go, an owner with coins of their own cancels the stop, and sells about the
// position up to 200 s later. The daemon restarts, crashes or is down before, between or after
// those two acts. An exit may follow a second later, and the price falls below the stop after at
// least 4 s. There is no other fault.
//
//	go test ./daemon/test/simulation -v -run 'SwarmWithSalesInTheApp$' -seeds 0-1000 -timeout 1h
//
// # Broken dependencies
//
// In dependency_test.go, one dependency breaks for five minutes, with ticks of 15 s and of 24 h.
// The agent is flat or holds a position. It may also restart, or hit its stop, just as the fault
// begins. The operator's pure packages compute the resource from the daemon's Lease.
//
//   - From the third minute on, /statusz and the resource name the cause, with at most one problem.
//   - The agent is Stalled if the user must fix the fault. Any other fault never changes Ready.
//   - Three minutes after the repair, both are green. Only a stop or a broken disk has sold.
//
// The table in dependency_faults_test.go says which faults the user must fix, and which can't be
// probed. The Tau binary is its double. Most of its cases, and the restarts with ticks of 15 s, run
// only in make test-full.
//
//	go test ./daemon/test/simulation -run 'BrokenDependency/private-key-wrong,kraken,24h' -args -trace
//
// # Quarantines
//
// In quarantine_test.go, every anomaly begins a quarantine, with ticks of 250 ms and of 24 h. The
// quarantine must last as long as its fault. An automatic one must then end, and a manual one must
// not. Most causes run on the loop alone, where specs can fail too, and where an outage of the
// prices or the balances hides the end of the fault for a while.
//
// # Chains
//
// The venue uniswap is a chain with blocks of 12 s, or with the traits blocks2s and blocks250ms.
// Its pool follows the market at each block. fake_chain_test.go has its events, and chain_test.go
// has the fixed cases and the random runs. The swarm, the twin runs and the broken dependencies
// have chains too. The random runs and the swarm draw base fees from 0.005 gwei up, and tips that
// jump in a crash.
//
//	go test ./daemon/test/simulation -run Script -script 'uniswap 1m: hold booked leasttip=2 fall=350'
//	hack/go test ./daemon/test/simulation -v -run 'SurvivesAnyFaultsLong|OnChainsLong' -seeds 0-300 -timeout 1h
//
// # Failures
//
// A failing script or trial is printed as the command that repeats it with a trace. Unless it is a
// fall, it is shrunk first.
//
//	go test ./daemon/test/simulation -run Simulation -seeds 0-5000 -timeout 1h
//	go test ./daemon/test/simulation -run Script -script 'kraken 1m stop: hold silence'
//
// To extend it, add a row to a table: traits in fault_script_test.go, kinds in
// fault_events_test.go, invariants in invariants_test.go. Add the script of a bug that it found to
// TestRegressions.
//
// # Limitations
//
// The venues are krakentest, binancetest and uniswaptest. The paper venue has no books outside the
// daemon, so it is judged by the fills in the ledger. There is no real Tau binary or running
// operator, and scripts do not use the ports of the daemon. A crash loses no write that was not
// synced: see daemon/test/integration/crash for that. The rate limit is judged only until the first
// restart.
//
// A script does not fix the jitter of a source's retries, nor the order of things that are due at
// the same instant. Those change the order IDs, from which a flaky paper venue draws its faults. So
// a rare failure may need -count to show again.
//
// Virtual time stands still while a goroutine spins or waits for a mutex. A run that does so for a
// minute of real time ends the test with its script and all stacks.
package simulation
