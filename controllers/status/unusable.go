package status

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// This file holds the rules for a daemon that guards its position, but can't use its archive or its
// notifications. The agent is Pending at first, because a store may be slow, and the kubelet needs
// a minute to mount a Secret that was created just after the pod. It is Stalled after
// plan.LongestFailure. The rules leave Healthy as it is, so they hold up no new version.

// noArchiveYet: the archive fails, and no head was ever witnessed in it. An outage of an archive
// that has worked only blocks buys.
func noArchiveYet(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.Archive == nil || r.Archive.Error == "" || v.o.Applied == nil {
		return "", "", false
	}
	message := "the daemon is running, but buys nothing, because the ledger's archive has not worked yet (" +
		r.Archive.Error + ")"
	return v1alpha1.ReasonArchiveFailing, message, v.o.Archive().WitnessedIn != v.o.Applied.Archive
}

// archiveOverdue: noArchiveYet has lasted too long, by the daemon's clock.
func archiveOverdue(v view) (string, string, bool) {
	reason, message, is := noArchiveYet(v)
	r := v.o.ReportState.Current()
	return reason, message, is && time.UnixMilli(r.UnixMilli).Sub(r.Archive.PendingSince.Time) >= plan.LongestFailure
}

// notNotifying: a Secret of the notifications is missing, or can't be used.
func notNotifying(v view) (string, string, bool) {
	r := v.o.ReportState.Current()
	if r == nil || r.NotNotifying == "" {
		return "", "", false
	}
	return v1alpha1.ReasonNotNotifying,
		"the daemon is running, but can't send all its notifications (" + r.NotNotifying + ")", true
}

// notifyingOverdue: notNotifying holds, and the daemon has not just started.
func notifyingOverdue(v view) (string, string, bool) {
	reason, message, is := notNotifying(v)
	running := plan.Container(v.o.Pod).State.Running
	return reason, message, is && running != nil && v.o.Now.Sub(running.StartedAt.Time) >= plan.LongestFailure
}
