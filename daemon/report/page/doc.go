// Package page shows a running agent to a person: one HTML page on the daemon's port. The page says
// what the agent does, and why it does not trade. It draws prices, orders, quarantines, equity,
// guards and sources.
//
//	p := page.New(page.Options{Name: name, LedgerDir: dir, Status: server.Status})
//	server.Handle("GET /{$}", p.Document())
//	server.Handle("GET /events", p.Events())
//	go p.Run(ctx)
//	ledger := p.Beside(ledger)  // the loop commits to this one
//
// # What it promises
//
// All that the page shows of ticks and orders comes from the ledger's records. So it shows the same
// after a restart, as far back as it reads the ledger.
//
// No reader holds up a tick. The loop hands over a committed record without waiting, and another
// goroutine decodes it. What is kept has a fixed size. The contents are made once a second for all
// readers together, and only while there is one.
//
// Texts of strategies and venues are data, never markup: the script sets them as text. The page's
// policy allows its own script and style by their hashes, and nothing else.
//
// # Where it ends
//
// The page only reads, and it has no password. The network decides who may reach it.
package page
