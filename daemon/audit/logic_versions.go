package audit

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file holds what the audit knows of earlier logic versions. The rules for the books, the size of
// a buy, the stop and the loss limits are the same in all of them.

// OldestVersion is the logic version of the release 0.4.0, and the oldest one that can be audited.
const OldestVersion = 19

// ReleasedVersions lists the logic version of each release: 0.4.0, 0.5.0, 0.6.0 and 0.7.0.
func ReleasedVersions() []int { return []int{OldestVersion, 23, 24, 25} }

// The logic versions from which these rules hold. Older records are not checked against them.
const (
	// markedOrderIDsSince is when client order IDs began with orderIDMark.
	markedOrderIDsSince = 20
	// sellLimitsSince is when a sell's limit got its present rule for the market price.
	sellLimitsSince = 23
	// newestLongSince is when every buy began to obey the newest long.
	newestLongSince = 24
	// stopChecksSince is when a holder began to record a price between two ticks that are far apart.
	stopChecksSince = 25
)

// useVersion continues with the logic version of a boot record, and reports it if it is suspicious.
// Claiming another version is how a forger would avoid the replay.
func (a *Auditor) useVersion(boot *ledger.Record, version int) {
	r := &a.report
	a.follows = version < OldestVersion || version > a.LogicVersion
	released := version == a.LogicVersion || slices.Contains(ReleasedVersions(), version)
	switch {
	case a.follows && !slices.Contains(r.UnknownVersions, version):
		r.UnknownVersions = append(r.UnknownVersions, version)
	case !a.follows && !released && !slices.Contains(r.UnreleasedVersions, version):
		r.UnreleasedVersions = append(r.UnreleasedVersions, version)
	}
	if version < a.version {
		r.Downgrades = append(r.Downgrades, momentOf(boot))
	}
	if version != a.version {
		a.signals.entry = signal{} // The versions may disagree on which long counts.
	}
	a.version = version
}

// isReplayed reports whether a replay can recompute the records since the last boot.
func (a *Auditor) isReplayed() bool { return a.version == a.LogicVersion }
