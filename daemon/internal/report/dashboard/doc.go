// Package dashboard serves the dashboard of a running agent, and that of a portfolio: one HTML page
// each. Its first screen says whether the user must act (see status.Judge), what they have, and how
// much of their limits is used (balances_and_limits.go). Below it are the chart, the latest tick
// (tick_pipeline.go), the trades and the sources.
//
//	p := dashboard.New(dashboard.Options{Name: name, LedgerDir: dir, Status: server.Status})
//	server.Handle("GET /{$}", p.Document())
//	server.Handle("GET /events", p.Events())
//	server.Handle("GET /trades", p.Trades())
//	server.Handle("POST /control", p.Control())
//	go p.Run(ctx)
//	ledger := p.Wrap(ledger)  // the loop commits to this one
//
// Start reading at [Page].
//
// # Guarantees
//
// All that the page shows of ticks and orders comes from the ledger's records. So it shows the same
// after a restart, as far back as the ledger reaches (whole_run.go). Money comes only from the
// status, at the latest mark. The strategy's lines are in no record, and have a file of their own
// (indicator_lines.go).
//
// Only the status speaks of the present. A record is shown with its time, and with what has
// followed from it: a request for approval with its outcome (activity_rows.go), and the latest tick
// with the sentence of taud status. All times are in the reader's time zone (local_times.go).
//
// No client can delay a tick. The loop hands over a committed record without waiting, and another
// goroutine decodes it. Memory use is bounded. The contents are rendered once a second for all
// clients of a time zone, and only while there is one.
//
// Texts of strategies and venues are data, never markup: the script sets them as text. The page's
// Content Security Policy allows its own script and style by their hashes, and nothing else.
//
// A control request does nothing without a token, from another origin, or a second time: see
// [Token].
//
// # Limitations
//
// In a pod, reading the page needs no authentication. On a host, the token travels over plain HTTP,
// and is in the URLs from which the page reads. Restrict and encrypt access at the network level.
package dashboard
