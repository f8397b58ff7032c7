package status

import "github.com/taudaemon/taudaemon/controllers/plan"

// outdatedCRD: the last status was pruned.
func outdatedCRD(v view) (string, string, bool) {
	if v.o.Memory.Pruned == "" {
		return "", "", false
	}
	cause := plan.OutdatedCRD(v.o.Memory.Pruned)
	return cause.Reason, cause.Message, true
}
