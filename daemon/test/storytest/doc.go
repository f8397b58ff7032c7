// Package storytest checks the history of any ledger against its trades and its ticks.
//
// Begin reading at [Check]. It judges the whole ledger, and the periods before and after its middle
// record.
package storytest
