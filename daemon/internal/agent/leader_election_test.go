package agent

import (
	"encoding/json"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	wording "github.com/taudaemon/taudaemon/daemon/explain/halt"
)

// Every repair of a holder begins with a user's halt, whose report stays on the Lease.
func TestNoticeNamesItsOwnFaultAfterAnEarlierDaemonsHalt(t *testing.T) {
	earlier, err := json.Marshal(v1alpha1.Report{
		Phase: v1alpha1.PhaseHalted, Reason: string(fault.HaltOrdered),
		Halt: &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, EndsWith: v1alpha1.HaltEndsWithResume},
	})
	if err != nil {
		t.Fatal(err)
	}
	l := &coordinationv1.Lease{}
	l.Annotations = map[string]string{v1alpha1.AnnotationReport: string(earlier)}
	own := v1alpha1.Report{
		Reason: string(fault.HaltArchiveUnusable), Message: "the archive is empty",
		Halt: &v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon, EndsWith: v1alpha1.HaltEndsWithRetry},
	}
	d := &daemon{platform: inPod{uid: "pod"}}
	d.announced.Store(&own)

	if got, want := wording.Describe(d.notice(l)), wording.Describe(&own); got != want {
		t.Errorf("expected %+v, found %+v", want, got)
	}
}
