package desired

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	applycoordination "k8s.io/client-go/applyconfigurations/coordination/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applyrbac "k8s.io/client-go/applyconfigurations/rbac/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file says who may write an agent's Lease, and what:
//
//   - The operator creates the Lease (BuildLease). On an existing one it writes labels, owner,
//     commands, and what it has witnessed of the ledger (BuildLeaseOrders).
//   - Before the first daemon of another mode or market, and while none runs, the operator removes
//     the old report. If the next daemon is live, it also removes the release mark and sets the
//     duration. See applier.newLedger.
//   - The agent's own daemon writes holder, times, duration, epoch, release mark and report. Its
//     right covers the whole Lease, because Kubernetes can't limit a right to fields. It can't
//     create or delete a Lease. With onStop: Flatten it may also read its Namespace.
//
// The release mark is the annotation taudaemon.io/released. A daemon sets it when it gives the
// Lease back. With the mark, the next daemon takes the Lease at once. Without it, the next daemon
// first waits until no earlier one can act.
//
// Give nobody else the right to write the Lease. Whoever can write it can make two daemons act.
// Which of two daemons may take the Lease is decided in daemon/lease/classify.go.

// Epoch returns the epoch of the last daemon that reported, or 0.
func Epoch(td *v1alpha1.TauDaemon) int64 {
	if td.Status.Daemon == nil {
		return 0
	}
	return max(td.Status.Daemon.Epoch, 0)
}

// BuildLease returns the Lease as the operator creates it. The operator writes the Lease's spec
// only while no daemon runs, because the daemon writes it from then on. The new Lease carries the
// last epoch in status, so the epochs of a resource go on after its Lease was deleted.
//
// longest is the longest lease duration that another daemon of the account may have: the next
// daemon waits accordingly. If released is true, no daemon can be left, and the next one need not
// wait.
func BuildLease(td *v1alpha1.TauDaemon, longest time.Duration, released bool) *coordinationv1.Lease {
	epoch := Epoch(td)
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{
			Name:            ChildName(td.Name),
			Namespace:       td.Namespace,
			Labels:          leaseLabels(td, AccountDigest(td)),
			Annotations:     map[string]string{v1alpha1.AnnotationEpoch: strconv.FormatInt(epoch, 10)},
			OwnerReferences: []metav1.OwnerReference{ownerReference(td)},
		},
		Spec: coordinationv1.LeaseSpec{
			LeaseTransitions:     new(int32(min(epoch, math.MaxInt32))),
			LeaseDurationSeconds: new(int32(max(math.Ceil(longest.Seconds()), 1))),
		},
	}
	if released {
		lease.Annotations[v1alpha1.AnnotationReleased] = lease.Annotations[v1alpha1.AnnotationEpoch]
	}
	return lease
}

// leaseLabels returns the labels of the Lease. With LabelAccount the operator finds every Lease of
// a venue account, in all namespaces.
func leaseLabels(td *v1alpha1.TauDaemon, account string) map[string]string {
	labels := maps.Clone(Labels(td.Name))
	if account != "" {
		labels[LabelAccount] = account
	}
	return labels
}

// BuildLeaseOrders returns what the operator applies to the existing Lease of that UID. That is its
// labels and owner, the commands, and what the daemon must learn about the witnessed ledger head.
// The UID keeps the request from creating a Lease without an epoch if the old one is gone. account
// is the digest of the venue account that the agent may use, or "".
func BuildLeaseOrders(td *v1alpha1.TauDaemon, lease types.UID, account string, c v1alpha1.Commands,
	w v1alpha1.Witnessed) (*applycoordination.LeaseApplyConfiguration, error) {
	commands, err := encodeUnlessZero(c)
	if err != nil {
		return nil, err
	}
	witnessed, err := encodeUnlessZero(w)
	if err != nil {
		return nil, err
	}
	ac := applycoordination.Lease(ChildName(td.Name), td.Namespace).WithUID(lease).WithLabels(leaseLabels(td, account)).
		WithOwnerReferences(owner(td))
	for annotation, value := range map[string]string{v1alpha1.AnnotationCommands: commands, v1alpha1.AnnotationWitnessed: witnessed} {
		if value != "" {
			ac.WithAnnotations(map[string]string{annotation: value})
		}
	}
	return ac, nil
}

// encodeUnlessZero returns v as JSON, or "" if v is the zero value.
func encodeUnlessZero[T comparable](v T) (string, error) {
	var zero T
	if v == zero {
		return "", nil
	}
	b, err := json.Marshal(v)
	if err != nil {
		return "", fmt.Errorf("encode %T: %w", v, err)
	}
	return string(b), nil
}

// Asks reports whether the Lease carries w, so that the daemon's next report answers it.
func Asks(lease *coordinationv1.Lease, w v1alpha1.Witnessed) bool {
	encoded, err := encodeUnlessZero(w)
	return err == nil && lease != nil && lease.Annotations[v1alpha1.AnnotationWitnessed] == encoded
}

// BuildServiceAccount returns the pod's own identity. Its token reaches the pod only through the
// template's projected volume, never through an automatic mount.
func BuildServiceAccount(td *v1alpha1.TauDaemon) *applycore.ServiceAccountApplyConfiguration {
	return applycore.ServiceAccount(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithAutomountServiceAccountToken(false)
}

// BuildRole returns the daemon's right to read and update its one Lease. The daemon may not create
// the Lease, so a new one always carries the epoch that the operator knows.
//
// With onStop: Flatten, the daemon may also read its namespace. A namespace that is deleted takes
// its pods first. So only the namespace itself tells the daemon in time that it must sell.
func BuildRole(td *v1alpha1.TauDaemon) *applyrbac.RoleApplyConfiguration {
	role := applyrbac.Role(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithRules(applyrbac.PolicyRule().
			WithAPIGroups("coordination.k8s.io").
			WithResources("leases").
			WithResourceNames(ChildName(td.Name)).
			WithVerbs("get", "update", "watch"))
	if td.Spec.OnStop == v1alpha1.StopFlatten {
		role.WithRules(applyrbac.PolicyRule().
			WithAPIGroups("").
			WithResources("namespaces").
			WithResourceNames(td.Namespace).
			WithVerbs("get"))
	}
	return role
}

// BuildRoleBinding returns what gives the Role to the ServiceAccount.
func BuildRoleBinding(td *v1alpha1.TauDaemon) *applyrbac.RoleBindingApplyConfiguration {
	return applyrbac.RoleBinding(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithRoleRef(applyrbac.RoleRef().
			WithAPIGroup("rbac.authorization.k8s.io").
			WithKind("Role").
			WithName(ChildName(td.Name))).
		WithSubjects(applyrbac.Subject().
			WithKind("ServiceAccount").
			WithNamespace(td.Namespace).
			WithName(ChildName(td.Name)))
}
