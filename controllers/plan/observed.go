package plan

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// Observed is all that one pass knows. decide and computeStatus are functions of it.
type Observed struct {
	TauDaemon *v1alpha1.TauDaemon
	Now       time.Time

	// Wanted is what the spec asks for, but in mode Live if lostLive says so. It is nil if WantedErr
	// is set.
	Wanted    *desired.Agent
	WantedErr error
	// Inputs are what a person gave to Wanted.
	Inputs Inputs
	// Stop says whether a person wants the agent to stop.
	Stop StopOrder
	// NoSlot says why a new version of the daemon may not reach the agent yet, or is nil.
	NoSlot *Problem
	// ImageRefused is the spec's image if the operator's settings don't allow it, else "".
	ImageRefused string

	// The children that are ours, or nil.
	ServiceAccount *corev1.ServiceAccount
	Role           *rbacv1.Role
	RoleBinding    *rbacv1.RoleBinding
	Service        *corev1.Service
	NetworkPolicy  *networkingv1.NetworkPolicy
	Lease          *coordinationv1.Lease
	Claim          *corev1.PersistentVolumeClaim
	StatefulSet    *appsv1.StatefulSet
	// Applied is the template on the StatefulSet, without its Apply, or nil.
	Applied *desired.Template
	// ConfigMaps come without their data, which the cache does not hold.
	ConfigMaps []corev1.ConfigMap
	// Pod is the one that our StatefulSet controls, or nil.
	Pod *corev1.Pod

	// Taken names the objects that have a child's name and are not ours.
	Taken []string
	// Leaving names the children of an earlier resource of our name that are being deleted.
	Leaving []string

	// AccountUser names what else uses the venue account of a Live resource, or "".
	AccountUser string

	// ReportState is the daemon's report, and whether it may be believed.
	ReportState ReportState
	// HeadState is the witnessed ledger head, and the verdict on the reported one.
	HeadState HeadState
	// Memory is from before this pass, with this pass's report noted.
	Memory Memory
}

// ReadTemplate reads the template that was applied last. The cache holds only its outline, so the
// template itself is left out: see applier.whole.
func (o *Observed) ReadTemplate() {
	if o.StatefulSet == nil {
		return
	}
	if t, err := desired.ApprovedTemplate(o.StatefulSet); err == nil {
		t.Apply = nil
		o.Applied = t
	}
}

// HasLease reports whether the resource owns a Lease.
func (o *Observed) HasLease() bool {
	return o.Lease != nil && metav1.IsControlledBy(o.Lease, o.TauDaemon)
}

// HasAccount reports whether the resource keeps that venue account without asking whether it is
// free. A live agent does if its Lease names the account. On paper it has no right to the account,
// even if its Lease still names it.
func (o *Observed) HasAccount(account string) bool {
	return o.HasLease() && o.Lease.Labels[desired.LabelAccount] == account &&
		(account == "" || o.TauDaemon.Status.Mode == v1alpha1.ModeLive)
}

// ObserveReport judges the report on the Lease, and reports whether it is a new one.
func (o *Observed) ObserveReport() (newReport bool) {
	onLease := readReport(o.Lease)
	newReport = o.Memory.sees(onLease, o.Now)
	o.ReportState = judgeReport(o.TauDaemon, o.Lease, o.Pod, onLease, o.Memory.ReportSeen, o.Now)
	return newReport
}

func (o *Observed) ConfigMap(name string) *corev1.ConfigMap {
	for i := range o.ConfigMaps {
		if o.ConfigMaps[i].Name == name {
			return &o.ConfigMaps[i]
		}
	}
	return nil
}

func SlimPod(pod *corev1.Pod) *corev1.Pod {
	bare := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID, ResourceVersion: pod.ResourceVersion,
		CreationTimestamp: pod.CreationTimestamp, DeletionTimestamp: pod.DeletionTimestamp, OwnerReferences: pod.OwnerReferences,
		Labels:      map[string]string{desired.LabelName: pod.Labels[desired.LabelName]},
		Annotations: map[string]string{desired.AnnotationTemplateDigest: pod.Annotations[desired.AnnotationTemplateDigest]},
	}}
	bare.Spec.NodeName, bare.Status.Phase = pod.Spec.NodeName, pod.Status.Phase
	waits := false
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == desired.ContainerName || c.Name == desired.StrategyContainerName {
			bare.Status.ContainerStatuses = append(bare.Status.ContainerStatuses, corev1.ContainerStatus{Name: c.Name, State: c.State})
		}
		waits = waits || c.Name == desired.ContainerName && c.State.Waiting != nil
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget || c.Type == corev1.PodScheduled {
			bare.Status.Conditions = append(bare.Status.Conditions, c)
		}
	}
	for _, v := range pod.Spec.Volumes {
		if waits && v.Name == desired.SecretsVolume { // see secretsNeeded
			bare.Spec.Volumes = []corev1.Volume{v}
		}
	}
	return bare
}
