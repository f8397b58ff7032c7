package audit

import (
	"maps"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file holds what the audit knows of earlier logic versions. The rules for the books, the size of
// a buy, the stop and the loss limits are the same in all of them.

// OldestVersion is the logic version of the release 0.4.0, and the oldest one that can be audited.
const OldestVersion = 19

// releases has the first release of each logic version. Three programs were handed out as 0.1.0.
var releases = map[int]string{
	4:  "0.1.0",
	7:  "0.1.0",
	10: "0.1.0",
	14: "0.2.0",
	17: "0.3.0",
	19: "0.4.0",
	23: "0.5.0",
	24: "0.6.0",
	25: "0.7.0",
	26: "0.8.0",
}

// Release returns the first release with that logic version, such as 0.6.0, or "" if no release has it.
func Release(version int) string { return releases[version] }

// ReleasedVersions lists the logic versions of the releases that can be audited, in ascending order.
func ReleasedVersions() []int {
	all := slices.Sorted(maps.Keys(releases))
	return all[slices.Index(all, OldestVersion):]
}

// Covers reports whether the audit checks the money in the records of that logic version.
func (a *Auditor) Covers(version int) bool {
	return OldestVersion <= version && version <= a.LogicVersion
}

// The logic versions from which these rules hold. Older records are not checked against them.
const (
	// markedOrderIDsSince is when client order IDs began with orderIDMark.
	markedOrderIDsSince = 20
	// sellLimitsSince is when a sell's limit got its present rule for the market price.
	sellLimitsSince = 23
	// unrecordedLossesSince is when the total loss began to include trades that the ledger lacks.
	unrecordedLossesSince = 27
	// newestLongSince is when every buy began to obey the newest long.
	newestLongSince = 24
	// stopChecksSince is when a holder began to record a price between two ticks that are far apart.
	stopChecksSince = 25
	// venueDefaultsSince is when the default slippage and the simulated exchange stop began to
	// depend on the venue.
	venueDefaultsSince = 26
	// stopChangesSince is when the books began to state the changes of an exchange stop.
	stopChangesSince = 27
)

// useVersion continues with the logic version of a boot record, and reports it if it is suspicious.
// Claiming another version is how a forger would avoid the replay.
func (a *Auditor) useVersion(boot *ledger.Record, version int) {
	r := &a.report
	a.follows = !a.Covers(version)
	released := version == a.LogicVersion || Release(version) != ""
	switch {
	case a.follows && !slices.Contains(r.UnknownVersions, version):
		r.UnknownVersions = append(r.UnknownVersions, version)
	case !a.follows && !released && !slices.Contains(r.UnreleasedVersions, version):
		r.UnreleasedVersions = append(r.UnreleasedVersions, version)
	}
	if version < a.version {
		r.Downgrades = append(r.Downgrades, momentOf(boot))
		if !a.isRollback(version) {
			r.UnusualDowngrades = append(r.UnusualDowngrades, momentOf(boot))
		}
	}
	if !slices.Contains(a.versions, version) && released {
		a.versions = append(a.versions, version)
	}
	if version != a.version {
		a.signals.entry = signal{} // The versions may disagree on which long counts.
	}
	a.version = version
}

// isRollback reports whether a lower logic version is one to which an owner would return: a release
// that the ledger has had before, or the release before the present version.
func (a *Auditor) isRollback(version int) bool {
	released := ReleasedVersions()
	present, _ := slices.BinarySearch(released, a.version)
	return slices.Contains(a.versions, version) || present > 0 && released[present-1] == version
}

// withDefaultsOf returns the terms t of the logic version from, as the version to would have derived
// them from an unchanged manifest. A default that a release has changed is not the owner's choice, and
// would otherwise give every later audit of an honest ledger a warning.
func (t *Terms) withDefaultsOf(from, to int) *Terms {
	const slippageBefore, slippageSince = 10, 50
	derived := *t
	if from < venueDefaultsSince && to >= venueDefaultsSince && t.SlippageBps == slippageBefore {
		derived.SlippageBps = slippageSince
	}
	if from >= venueDefaultsSince && to < venueDefaultsSince && t.Mode == paper {
		derived.ExchangeStop = false
	}
	return &derived
}

// isReplayed reports whether a replay can recompute the records since the last boot.
func (a *Auditor) isReplayed() bool { return a.version == a.LogicVersion }
