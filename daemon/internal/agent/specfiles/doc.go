// Package specfiles finds, reads and validates the nine Tau specs of an agent. Every command finds
// them by this one rule, so that what is proven is what runs.
//
// Start reading at [Find], which states the rule. A spec that the folder lacks is a bundled one.
package specfiles
