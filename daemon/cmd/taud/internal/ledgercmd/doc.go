// Package ledgercmd implements taud ledger and taud replay: the commands that verify, audit, copy and
// show a ledger.
package ledgercmd
