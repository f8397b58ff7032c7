// Package agenttest runs an agent inside a test: the real loop, specs and ledger, configured by a
// TauDaemon manifest. The test controls time, prices, the venue and the life of the process.
//
//	a := agenttest.New(t, "risk: {stopLossBps: 200}")
//	m := a.UseMarket(paper.Config{})
//	a.Start()
//	a.Until("a position", 10, a.Holding)
//	a.Restart()
//	a.Price = agenttest.At("95")
//	a.Until("the exit", 10, a.Flat)
//	m.CheckBooks()
//	a.CheckReplay()
//
// With [DefaultSpec] and a constant price, the agent buys 1 at tick 3 and sells it at tick 6.
//
// Begin reading at [New].
//
// # Processes
//
// An [Agent] stands for a ledger folder and the processes that run on it, one after another. Start
// reads the Agent's fields and recovers from the ledger, so most changes take effect at the next
// Start. Price, Sources, Wait, BeforeOrder, Disk and Lease take effect at once. A tick runs on the
// test's goroutine. Nothing happens between ticks unless the test calls Idle. Methods fail the
// test on an error, unless they return it.
//
// # Faults
//
//   - Process: Crash and Restart between ticks, CrashAtOrder within one, and TearTail.
//   - Ledger: [Disk] fails a commit, or reports that it is full.
//   - Leadership: [Lease] holds the remaining time and the operator's commands.
//   - Prices: Price and Sources.
//   - Venue: BeforeOrder runs just before an order is submitted, and can arm the venue's fake.
//
// The harness never wraps the venue, so the loop sees all of its optional interfaces. It does not
// cover package agent (startup, the Lease protocol, halting), and a crash loses no written bytes:
// daemon/test/integration/crash tests that. Package venuetest builds on this one.
package agenttest
