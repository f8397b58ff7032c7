package main

import (
	"context"
	"encoding/json"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// view is an agent as the plugin shows it. The status has its state. What changes with each tick is
// only in the report on its Lease.
type view struct {
	*v1alpha1.TauDaemon
	// report is zero unless its epoch matches that of the daemon in the status.
	report v1alpha1.Report
	// unread is why the Lease could not be read, or nil.
	unread error
	// details is set if the user has asked for all rows.
	details bool
}

// view reads the agent's Lease.
func (p *plugin) view(ctx context.Context, td *v1alpha1.TauDaemon) *view {
	lease := &coordinationv1.Lease{}
	err := p.client.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: desired.ChildName(td.Name)}, lease)
	return newView(td, lease.Annotations[v1alpha1.AnnotationReport], client.IgnoreNotFound(err))
}

// views reads the agents' Leases with one request.
func (p *plugin) views(ctx context.Context, agents []v1alpha1.TauDaemon, everywhere bool) []*view {
	options := []client.ListOption{client.HasLabels{desired.LabelName}}
	if !everywhere {
		options = append(options, client.InNamespace(p.namespace))
	}
	leases := &coordinationv1.LeaseList{}
	err := p.client.List(ctx, leases, options...)
	reports := map[client.ObjectKey]string{}
	for i := range leases.Items {
		lease := &leases.Items[i]
		reports[client.ObjectKeyFromObject(lease)] = lease.Annotations[v1alpha1.AnnotationReport]
	}
	all := make([]*view, len(agents))
	for i := range agents {
		td := &agents[i]
		all[i] = newView(td, reports[client.ObjectKey{Namespace: td.Namespace, Name: desired.ChildName(td.Name)}], err)
	}
	return all
}

func newView(td *v1alpha1.TauDaemon, encoded string, unread error) *view {
	v := &view{TauDaemon: td, unread: unread}
	var r v1alpha1.Report
	// A decoding error is ignored here, because the status conditions already show it.
	if json.Unmarshal([]byte(encoded), &r) == nil && td.Status.Daemon != nil && td.Status.Daemon.Epoch == r.Epoch {
		v.report = r
	}
	return v
}

// stale is like the function stale, but also checks the report on the Lease. The status lags behind
// that report, so this detects a stale status sooner.
func (v *view) stale(now time.Time) bool {
	silent := v.report.UnixMilli != 0 && expired(v.TauDaemon, v.report.Time().Time, now)
	return stale(v.TauDaemon, now) || silent && showsReport(v.TauDaemon)
}

// decision returns the last tick's decision, or why it is unknown, or "".
func (v *view) decision() string {
	if v.unread != nil {
		return "unknown, because the Lease with the daemon's report can't be read (" + v.unread.Error() + ")"
	}
	return v.report.Decision
}

// age returns the age of the last report, such as 9s.
func (v *view) age(now time.Time) string {
	if v.report.UnixMilli == 0 {
		return reported(v.TauDaemon, now)
	}
	return duration.HumanDuration(max(now.Sub(v.report.Time().Time), 0))
}
