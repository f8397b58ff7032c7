// Package venuetest is the conformance suite that every venue must pass. It runs a real agent
// against the venue's fake, injects one fault, and lets the agent recover and trade again. Then it
// compares what the fake executed with the ledger: see [Books.Check].
//
// To add a venue, write a function that returns a [Venue] and pass it to [Run].
// daemon/internal/venue/paper/conformance_test.go is an example.
//
// To add a case, add a row to the table in conformance_suite.go. If it needs a new [Fault], every
// venue fails until it either injects that fault or states why it cannot occur. The cases of the
// exchange stop are in stop_order_cases.go. They end the process at every record of a trade. Those
// from bug reports about real exchanges are in bug_report_cases.go, and their faults in
// exchange_quirks.go. An exchange with an order book also runs [RunSpot].
//
// Begin reading at [Run].
package venuetest
