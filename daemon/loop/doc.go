// Package loop is the shell around package core. It gathers what a tick depends on, asks the specs,
// makes records durable, and acts. Method tick reads as the nine steps. What decides is in core:
// nothing here decides about risk.
//
//	recovered, err := replay.Recover(dir, found)  // the ledger's own records, through core
//	l, err := loop.New(ctx, parts, recovered)     // the boot record, and the venue's word on orders
//	err = l.Run(ctx)                              // or Drive, for a backtest
//
// # What it promises
//
// The record that states an intent is durable before the order leaves the process. The outcome of
// the order is a record of its own. Nothing leaves once the Lease's margin is gone. Every tick
// leaves a record, also an idle, refused or failed one. Start and crash recovery are one path.
//
// No exit depends on the engine. An order's life begins after the specs were asked, and an engine
// that does not run is a tick without a verdict, which sells.
//
// An order is sent once. If an answer does not say what became of it, the venue is asked until it
// does: see venue.go. A ledger that can't be written ends the ticking. At most one exit may leave
// then, which was authorised before: see fallback.go.
//
// A daemon that is told to end keeps its position. There is one exception: with onStop: Flatten, it
// watches for 15 s whether its Lease or its namespace is deleted too. If so, it sells first, for as
// long as the Lease lasts.
//
// Commands are records before they are carried out. The operator's halt is the last record: nothing
// is asked or settled, because the operator does not believe the ledger. A person's halt ends in
// order and keeps the position. It lasts until a person's release, also over restarts. A person's
// request is answered when its effect is durable. A crash before that carries it out again.
//
// The same configuration, data and clock give the same bytes, with any number of processors.
// Sources and venue are asked at the same time, and their answers are joined in a fixed order.
//
// # Where it ends
//
// A request that is under way when the process dies cannot be called back. Its intent is open in
// the ledger, and blocks all new risk until the venue says what became of it. The loop believes
// what a venue says in the end. docs/venues.md says what each venue promises.
package loop
