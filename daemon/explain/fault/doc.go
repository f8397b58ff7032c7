// Package fault is the catalog of all that can be wrong with an agent. Each code has one [Row],
// which says what follows from the fault, what causes it, what the user should do, and who hears of
// it. The status commands, the operator's conditions, the notifications, the dashboard and MCP all
// read that row.
//
// The rows are grouped by where their codes appear: problems.go, blocks.go, anomalies.go,
// pod_states.go and halts.go. A code that appears in several places has its row in the first of
// these files. A halt is the exception, because its code means something else than an anomaly of
// the same name.
//
// docs/reference/codes.md is generated from [All]. Besides the rows, it has the reasons that need no
// row, which decision_reasons.go and operator_reasons.go describe.
//
// No decision and no ledger record depends on a row, so any row can be reworded. The zero Row is
// safe: a fault that this program does not know hides no other fault, and the owner is notified of
// it.
//
// docs/internals/recipes.md describes how to add a problem. The package is separate from package
// explain, because the operator needs it too, and must not link core.
//
// Begin reading at [Row] and [Of]. [HaltReason] lists why a daemon may halt.
package fault
