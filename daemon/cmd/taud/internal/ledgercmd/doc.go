// Package ledgercmd implements taud ledger and taud replay: the commands that verify, audit, copy
// and show a ledger.
//
// Start reading at [Command] and [ReplayCommand]. A corrupt ledger gives exit code 1, and a ledger
// that cannot be read gives 2. The checks themselves are in the packages ledger, audit and replay.
package ledgercmd
