package controllers

import (
	"bytes"
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/status"
)

// annotationRestartedAt is what kubectl rollout restart sets on a pod template.
const annotationRestartedAt = "kubectl.kubernetes.io/restartedAt"

// manualChanges records an Event for a kubectl scale or a kubectl rollout restart of the agent's
// StatefulSet. Both report success, and neither does what the user wants. It must run before the
// StatefulSet is applied, which reverts the scale.
func (a *applier) manualChanges(ctx context.Context) (done status.Result) {
	cached := a.observed.StatefulSet
	name := a.observed.TauDaemon.Name
	if cached == nil ||
		a.observed.LiveReplicas() == a.plan.Replicas && cached.Spec.Template.Annotations[annotationRestartedAt] == "" {
		return done
	}
	set := &appsv1.StatefulSet{}
	if err := a.Live.Get(ctx, client.ObjectKeyFromObject(cached), set); err != nil {
		return failed(client.IgnoreNotFound(err))
	}
	warn := func(reason, action, format string) {
		done.Events = append(done.Events, status.Event{
			Type:    corev1.EventTypeWarning,
			Reason:  reason,
			Action:  action,
			Message: fmt.Sprintf(format, set.Name, name),
		})
	}
	if scaledManually(set) && a.observed.LiveReplicas() != a.plan.Replicas {
		warn(status.EventScaleReverted, "Scale", "StatefulSet %s was scaled by hand, and the operator is undoing "+
			"that. To stop buying, run kubectl tau pause %s. To sell as well, run kubectl tau flatten %[2]s. To "+
			"remove the pod, set spec.suspend to true. A Live agent first guards its position until that is sold")
	}
	if set.Spec.Template.Annotations[annotationRestartedAt] == "" {
		return done
	}
	if t, err := desired.ApprovedTemplate(set); err == nil && t.Apply.Annotations[annotationRestartedAt] != "" {
		return done // it is one of spec.pod.annotations
	}
	// Removing the annotation limits the Event to one for each restart.
	patch := fmt.Appendf(nil, `{"spec":{"template":{"metadata":{"annotations":{%q:null}}}}}`, annotationRestartedAt)
	err := a.Client.Patch(ctx, set.DeepCopy(), client.RawPatch(types.MergePatchType, patch),
		client.FieldOwner(FieldOwner), client.DisableReadYourWritesConsistency)
	err = client.IgnoreNotFound(err)
	if err == nil {
		warn(status.EventRestartIgnored, "Restart",
			"kubectl rollout restart has no effect on StatefulSet %s. To restart the agent, run kubectl tau restart %s")
	}
	return status.Join(done, wrote(err, "remove annotation %s from StatefulSet %s", annotationRestartedAt, set.Name))
}

// scaledManually reports whether the operator manages the StatefulSet, but has lost the ownership of
// spec.replicas. It can't look for the new owner, because a scale to 0 records none.
func scaledManually(set *appsv1.StatefulSet) (managed bool) {
	for _, m := range set.ManagedFields {
		if m.Manager != FieldOwner || m.FieldsV1 == nil {
			continue
		}
		if fields, err := m.FieldsV1.MarshalJSON(); err != nil || bytes.Contains(fields, []byte(`"f:replicas"`)) {
			return false
		}
		managed = true
	}
	return managed
}
