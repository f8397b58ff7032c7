package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// responseTime is how long a running operator may take to update a status. It includes a change of
// its leader.
const responseTime = 15 * time.Second

// expired reports whether a report of that time is too old to describe the agent. It compares the
// daemon's clock with this machine's.
func expired(td *v1alpha1.TauDaemon, reported, now time.Time) bool {
	e := agentspec.Effective(&td.Spec)
	return now.Sub(reported) > agentspec.ReportLife(e.Lease.Duration.Value(), e.Tick.Deadline.Value())+responseTime
}

// stale reports whether the status presents an expired report as current. A running operator would
// have replaced the report, or set Healthy to Unknown. So this detects an absent operator without
// access to the operator's namespace.
func stale(td *v1alpha1.TauDaemon, now time.Time) bool {
	return showsReport(td) && expired(td, td.Status.Daemon.ReportTime.Add(v1alpha1.FigureInterval), now)
}

// showsReport reports whether the status presents a report as current.
func showsReport(td *v1alpha1.TauDaemon) bool {
	healthy := meta.FindStatusCondition(td.Status.Conditions, v1alpha1.ConditionHealthy)
	d := td.Status.Daemon
	return healthy != nil && healthy.Status != metav1.ConditionUnknown && d != nil && d.ReportTime != nil
}

// staleness explains a stale status.
func staleness(td *v1alpha1.TauDaemon, now time.Time) string {
	return fmt.Sprintf("no operator has updated this status for %s", reported(td, now))
}

// inPod returns the command line that runs taud in the agent's pod. It needs no flags, because the
// pod's environment variables set them.
func inPod(td *v1alpha1.TauDaemon, command string) string {
	return fmt.Sprintf("kubectl exec -n %s %s -- /taud %s", td.Namespace, podKey(td).Name, command)
}

// leaseReport reads the daemon's report from the agent's Lease, which needs no operator. It returns
// nil if there is no Lease, or no daemon has held it. It returns an error if the Lease has a holder
// that has not reported, because the last report then describes its predecessor.
func (p *plugin) leaseReport(ctx context.Context, name string) (*v1alpha1.Report, error) {
	lease := &coordinationv1.Lease{}
	err := p.client.Get(ctx, client.ObjectKey{Namespace: p.namespace, Name: desired.ChildName(name)}, lease)
	if client.IgnoreNotFound(err) != nil {
		return nil, err
	}
	var r *v1alpha1.Report
	if encoded := lease.Annotations[v1alpha1.AnnotationReport]; encoded != "" {
		if err := json.Unmarshal([]byte(encoded), &r); err != nil {
			return nil, fmt.Errorf("the report on Lease %s: %w", lease.Name, err)
		}
	}
	holder := ptr.Deref(lease.Spec.HolderIdentity, "")
	if holder != "" && (r == nil || holder != r.PodUID+"/"+r.BootID) {
		return nil, fmt.Errorf("the holder of Lease %s has not reported yet", lease.Name)
	}
	return r, nil
}

// delivered reports whether the control command is known to be on the agent's Lease, where the current or next
// daemon will read it.
func (p *plugin) delivered(ctx context.Context, name string, given v1alpha1.ControlRequest) bool {
	lease := &coordinationv1.Lease{}
	err := p.client.Get(ctx, client.ObjectKey{Namespace: p.namespace, Name: desired.ChildName(name)}, lease)
	var commands v1alpha1.Commands
	return err == nil && json.Unmarshal([]byte(lease.Annotations[v1alpha1.AnnotationCommands]), &commands) == nil &&
		commands.Verb == given.String()
}
