package desired

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// HTTPPort is the port of /livez, /readyz, /statusz and /metrics.
const HTTPPort = 8080

// inboxPort receives the proposals of an inbox strategy.
const inboxPort = 8081

const (
	portName      = "http"
	inboxPortName = "inbox"
)

// BuildService returns the headless Service that gives the pod a name for users and scrapers. It
// also publishes a pod that is not ready, because that is when its status page is needed most.
// So it selects only the pod of the agent's instance, and no standby or pod on a dead node.
//
// before is the existing Service while the pod still runs another configuration, and nil otherwise.
// Its inbox port stays open, because the update may be waiting for a proposal to sell.
func BuildService(
	td *v1alpha1.TauDaemon, instance string, before *corev1.Service,
) *applycore.ServiceApplyConfiguration {
	ports := []*applycore.ServicePortApplyConfiguration{servicePort(portName, HTTPPort)}
	isInbox := func(p corev1.ServicePort) bool { return p.Port == inboxPort }
	if hasInbox(td) || before != nil && slices.ContainsFunc(before.Spec.Ports, isInbox) {
		ports = append(ports, servicePort(inboxPortName, inboxPort))
	}
	return applycore.Service(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithSpec(applycore.ServiceSpec().
			WithClusterIP(corev1.ClusterIPNone).
			WithPublishNotReadyAddresses(true).
			WithSelector(map[string]string{LabelName: td.Name, appsv1.StatefulSetPodNameLabel: instance + "-0"}).
			WithPorts(ports...))
}

func servicePort(name string, port int32) *applycore.ServicePortApplyConfiguration {
	return applycore.ServicePort().WithName(name).WithProtocol(corev1.ProtocolTCP).WithPort(port)
}

func hasInbox(td *v1alpha1.TauDaemon) bool {
	return td.Spec.Strategy != nil && td.Spec.Strategy.Inbox != nil
}
