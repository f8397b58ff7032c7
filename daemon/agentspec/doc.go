// Package agentspec holds the rules of a TauDaemon's spec that its CRD cannot express: defaults
// that depend on other fields ([Effective]), the remaining checks ([Validate]), and which fields
// concern the daemon ([ForDaemon]).
//
// The operator and taud both use it, so they cannot disagree. Every function expects a spec that
// has the CRD's defaults. The package does no I/O, and links nothing that can trade.
//
// Begin reading at [Validate]. [Violations] decides when a spec violates a RiskPolicy, and
// [IsRuleFile] decides which file next to the specs is a rule.
package agentspec
