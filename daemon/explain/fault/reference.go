package fault

import (
	"maps"
	"slices"
	"strings"
)

// Entry is what docs/reference/codes.md says about one code.
type Entry struct {
	Code Code
	// Text is Markdown in full sentences. Its links are relative to docs/reference.
	Text string
}

// Reference has an entry for each code, grouped by where a user meets the code. Only a halt can have
// the same code as an entry of another group.
type Reference struct {
	// These groups have the rows of the catalog, in alphabetical order.
	Blocks, Problems, Warnings, Quarantines, PodStates, Halts []Entry
	// These groups have the reasons of a decision that are no fault, and so have no row.
	Signals, Sales, DelayedSales, PartialExits, Prices, ExactCauses []Entry
	// These groups have reasons of the operator's conditions.
	Unguarded, Stalls, StopDelays []Entry
}

// All returns the content of docs/reference/codes.md. The caller must not modify the slices.
func All() Reference {
	return Reference{
		Blocks:      entries(blocks, buysNothing),
		Problems:    entries(problems, Consequence{}),
		Warnings:    entries(warnings, buysNothing),
		Quarantines: entries(anomalies, quarantined),
		PodStates:   entries(podStates, Consequence{}),
		Halts:       entries(halts, Consequence{}),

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

// entries leaves out the consequence that is usual for the rows, because the page states it once.
func entries[C ~string](rows map[C]Row, usual Consequence) []Entry {
	var all []Entry
	for _, code := range slices.Sorted(maps.Keys(rows)) {
		row := rows[code]
		statement := row.Statement()
		if row.Consequence == usual {
			statement = row.Cause
		}
		if rest, found := strings.CutPrefix(statement, "its "); found {
			statement = "the agent's " + rest
		}
		text := sentence(statement) + " " + sentence(row.Remedy) + " " + row.Help
		all = append(all, Entry{Code: Code(code), Text: strings.TrimSpace(text)})
	}
	return all
}

// sentence makes a sentence of a clause.
func sentence(clause string) string {
	return strings.ToUpper(clause[:1]) + clause[1:] + "."
}
