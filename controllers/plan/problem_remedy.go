package plan

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// secretProblems are those that a new version of a Secret can end.
var secretProblems = []fault.Code{reason.SellNotPermitted, reason.AnotherAccount, fault.SecretUnusable}

// Remedy returns the catalog's remedy for a problem of the agent with that name, and adds what only the
// operator knows. waitsFor is status.rollout.waitsFor. Remedy returns "" for a code that the catalog lacks.
func Remedy(code, name, waitsFor string) string {
	remedy := fault.Of(code).Remedy
	switch {
	case remedy == "":
	case waitsFor == code:
		return "the problem began with the upgrade of the daemon. " + RollBack + ". If the upgrade is not the cause, " +
			remedy
	case slices.Contains(secretProblems, fault.Code(code)): // The kubelet never refreshes an immutable Secret.
		return remedy + ". If you have already replaced the Secret, run kubectl tau restart " + name
	}
	return remedy
}
