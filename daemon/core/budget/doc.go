// Package budget holds the formulas and the memory behind risk.maxLossPerDay and risk.maxTotalLoss.
// It is pure. The file of core.Amounts has the rule that uses them.
//
// The formulas are generic over their number type. With [Num] they run in the daemon. A test runs
// them with symbolic terms, and has Z3 prove the result for all settings. So the proof is about the
// code that runs, and a formula may branch only through its Number. proof_test.go has the claims.
//
// Begin reading at [Terms].
package budget
