package fault

// Entry is what docs/reference/codes.md says about one code.
type Entry struct {
	Code Code
	// Text is Markdown in full sentences. Its links are relative to docs/reference.
	Text string
}

// Group is a table of the catalog.
type Group[C ~string] struct {
	Rows map[C]Row
	// Usual is the consequence of most rows, if there is one.
	Usual Consequence
}

// Reference has an entry for each code, grouped by where a user meets the code. Only a halt can have
// the same code as an entry of another group.
type Reference struct {
	// These groups have the rows of the catalog.
	Blocks      Group[Code]
	Problems    Group[Code]
	Warnings    Group[Code]
	Quarantines Group[Code]
	PodStates   Group[Code]
	Halts       Group[HaltReason]
	// These groups have the reasons of a decision that are no fault, and so have no row.
	Signals, Sales, DelayedSales, PartialExits, Prices, ExactCauses []Entry
	// These groups have reasons of the operator's conditions.
	Unguarded, Stalls, StopDelays []Entry
}

// All returns the content of docs/reference/codes.md. The caller must not modify it.
func All() Reference {
	return Reference{
		Blocks:      Group[Code]{Rows: blocks, Usual: buysNothing},
		Problems:    Group[Code]{Rows: problems},
		Warnings:    Group[Code]{Rows: warnings, Usual: buysNothing},
		Quarantines: Group[Code]{Rows: anomalies, Usual: quarantined},
		PodStates:   Group[Code]{Rows: podStates},
		Halts:       Group[HaltReason]{Rows: halts},

		Signals:      signals,
		Sales:        sales,
		DelayedSales: delayedSales,
		PartialExits: partialExits,
		Prices:       prices,
		ExactCauses:  exactCauses,

		Unguarded:  unguarded,
		Stalls:     stalls,
		StopDelays: stopDelays,
	}
}
