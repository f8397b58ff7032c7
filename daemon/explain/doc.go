// Package explain turns core's reason codes and anomalies into sentences for users.
//
// It is pure, and nothing that it returns is written to the ledger or used in a decision. Any
// message can therefore be reworded without affecting replay. Amounts are rounded for display; the
// records hold the exact values. An unknown code, such as one from another version, is shown as is.
//
// Units.Tick, Units.Step and Units.Outcome return whole sentences. Reason, Exit and ByRule return
// labels for a table. The others return clauses, which have no colon and fit after "because". A raw
// error follows its clause in parentheses. Package status keeps the list of all of them, in
// testdata/sentences.txt.
//
// Begin reading at [Units.Tick]. The table reasons has the wording of each reason code.
package explain
