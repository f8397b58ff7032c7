// Package invariants checks on a ledger what no strategy may break. Tests of hostile strategies
// use it.
//
// Begin reading at [Check]. It fails the test at the first tick that breaks a rule.
package invariants
