// Package show prints the records of a ledger, as a table or as the lines of its segments.
//
// Start reading at [Records]. It writes every record before a fault in the ledger, and then returns
// the error. [Follow] also waits for new records.
package show
