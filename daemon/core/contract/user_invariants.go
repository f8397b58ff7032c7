package contract

import (
	"path"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// This file names the invariants that a user has added to spec 04. They are the factors of its
// output all, besides the bundled ones. Only that output decides, so an invariant that gets no name
// here still starts a quarantine.

const (
	// allAt is the index of all.out, the last of the ports of spec 04.
	allAt = 7
	// maxAdded is how many added invariants have a name: as many as Bits has room for.
	maxAdded = 32 - (allAt + 1)
	// maxName bounds the name of an invariant, in bytes.
	maxName = 32
	// MaxViolations bounds the result of [Violations], in bytes.
	MaxViolations = 100
)

// invariant is an added invariant, which holds while its output has the needed value.
type invariant struct {
	lang.Need
	name string
}

func addedInvariants(info tau.Info, w *tau.Wiring) (added []invariant) {
	ports := w.Outputs()
	for _, need := range info.Equations[ports[allAt]].Needs {
		if !slices.Contains(ports, need.Output) && len(added) < maxAdded {
			added = append(added, invariant{need, invariantName(info.Outputs[need.Output])})
		}
	}
	return added
}

const nameCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

// invariantName returns the name of the output's file. A path may be any text, which would reach
// Events, metrics and notifications. So an odd path gives way to the stream's own name, which has
// only letters, digits and underscores.
func invariantName(s tau.Stream) string {
	name, isOut := strings.CutSuffix(path.Base(s.Path), ".out")
	if !isOut || name == "" || strings.Trim(name, nameCharacters) != "" {
		name = s.Name
	}
	return shortName(name)
}

func shortName(name string) string { return name[:min(len(name), maxName)] }

// failedAdded returns the bits of the added invariants that fail with these output values.
func (b *Binding) failedAdded(outputs []uint64) (failed Bits) {
	for i, added := range b.added {
		if outputs[added.Output] != added.Value {
			failed |= 1 << (allAt + 1 + i)
		}
	}
	return failed
}

// Invariants returns the names of the invariants of spec 04: the bundled ones, the added ones, and
// then "all", which also covers any condition that has no name.
func (b *Binding) Invariants() (names []string) {
	for i := range allAt {
		names = append(names, InvariantMonitor.Output(i))
	}
	for _, added := range b.added {
		names = append(names, added.name)
	}
	return append(names, InvariantMonitor.Output(allAt))
}

// FailedInvariants returns the names of the added invariants that fail in a verdict of spec 04.
func (b *Binding) FailedInvariants(verdict Bits) (names []string) {
	for i, added := range b.added {
		if verdict.Has(allAt + 1 + i) {
			names = append(names, added.name)
		}
	}
	return names
}

// Violations returns the comma-separated names of what fails in a verdict of spec 04, or "": the
// bundled invariants, those in added, and then "all". "others" stands for names that do not fit.
func Violations(verdict Bits, added []string) string {
	var names []string
	for i := range allAt {
		if !verdict.Has(i) {
			names = append(names, InvariantMonitor.Output(i))
		}
	}
	for _, name := range added {
		names = append(names, name)
		if len(strings.Join(names, ",")+",others,all") > MaxViolations {
			names[len(names)-1] = "others"
			break
		}
	}
	if !verdict.Has(allAt) {
		names = append(names, InvariantMonitor.Output(allAt))
	}
	return strings.Join(names, ",")
}
