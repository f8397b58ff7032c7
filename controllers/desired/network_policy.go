package desired

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworking "k8s.io/client-go/applyconfigurations/networking/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Network is what the operator knows of the cluster's network.
type Network struct {
	// ScraperNamespace is the namespace whose pods may read the agents' HTTP port; "" for none.
	ScraperNamespace string
	// APIPorts are the ports of the API server's endpoints. Port 443 is always allowed.
	APIPorts []int32
	// Disabled: the daemons' pods get no NetworkPolicy. A strategy's pod always has one.
	Disabled bool
	// Extra has the administrator's rules for every daemon's pod.
	Extra ExtraRules
}

// dnsPorts are the ports of DNS pods: usually 53, and 5353 on OpenShift.
var dnsPorts = []int32{53, 5353}

// BuildNetworkPolicy returns the policy for the agent's pod. The status page shows the position and
// target, so only pods in the scraper's namespace may read it; the kubelet's probes are always
// allowed. The pod may connect to DNS, to the API server, to its strategy's pod, and to the ports
// of the URLs in addresses (see Agent.Addresses).
//
// A policy cannot name hosts, so each port is open to every address. Policies are additive: if an
// unusual port appears only in a Secret, the user adds a policy for it.
//
// before is the existing policy while the pod still runs another configuration, and nil otherwise.
// Its ports stay open, so that the old daemon can still sell and receive pushed proposals.
func BuildNetworkPolicy(td *v1alpha1.TauDaemon, addresses string, n Network,
	before *networkingv1.NetworkPolicy) *applynetworking.NetworkPolicyApplyConfiguration {
	ports, namespaces := destinations(td.Namespace, addresses)
	for _, port := range append(slices.Clone(dnsPorts), n.APIPorts...) {
		ports[port] = true
	}
	inbox := hasInbox(td)
	strategy := HasStrategyPod(td)
	if before != nil {
		ingress, egress := ownRules(before)
		for _, rule := range ingress {
			inbox = inbox || slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool {
				return p.Port != nil && p.Port.IntVal == inboxPort
			})
		}
		for _, rule := range egress {
			if len(rule.To) > 0 && rule.To[0].PodSelector != nil {
				strategy = true
				continue
			}
			for _, p := range rule.Ports {
				if p.Port != nil {
					ports[p.Port.IntVal] = true
				}
			}
			for _, to := range rule.To {
				if to.NamespaceSelector != nil {
					namespaces[to.NamespaceSelector.MatchLabels[corev1.LabelMetadataName]] = true
				}
			}
		}
	}

	spec := applynetworking.NetworkPolicySpec().
		WithPodSelector(applymeta.LabelSelector().WithMatchLabels(map[string]string{LabelName: td.Name})).
		WithPolicyTypes(networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress).
		WithEgress(
			applynetworking.NetworkPolicyEgressRule().WithPorts(policyPorts(corev1.ProtocolUDP, dnsPorts)...),
			applynetworking.NetworkPolicyEgressRule().WithPorts(policyPorts(corev1.ProtocolTCP,
				slices.Sorted(maps.Keys(ports)))...))
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		spec.WithEgress(applynetworking.NetworkPolicyEgressRule().WithTo(podsOf(namespace)))
	}
	if strategy {
		spec.WithEgress(applynetworking.NetworkPolicyEgressRule().
			WithTo(podsWith(strategySelector(td))).
			WithPorts(policyPorts(corev1.ProtocolTCP, []int32{agentspec.StrategyPort})...))
	}
	if n.ScraperNamespace != "" {
		spec.WithIngress(applynetworking.NetworkPolicyIngressRule().
			WithFrom(podsOf(n.ScraperNamespace)).
			WithPorts(policyPorts(corev1.ProtocolTCP, []int32{HTTPPort})...))
	}
	if inbox {
		// Proposals may come from anywhere, usually through an Ingress. Each needs the token.
		spec.WithIngress(applynetworking.NetworkPolicyIngressRule().WithPorts(policyPorts(corev1.ProtocolTCP,
			[]int32{inboxPort})...))
	}
	return n.Extra.addTo(applynetworking.NetworkPolicy(ChildName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithSpec(spec))
}

// Admits reports whether an existing policy already allows the connections of td's configuration.
// addresses is as for BuildNetworkPolicy.
func Admits(policy *networkingv1.NetworkPolicy, td *v1alpha1.TauDaemon, addresses string) bool {
	bare := &v1alpha1.TauDaemon{ObjectMeta: td.ObjectMeta}
	return reflect.DeepEqual(BuildNetworkPolicy(td, addresses, Network{}, policy),
		BuildNetworkPolicy(bare, "", Network{}, policy))
}

// urlForm matches a URL and captures the s of https or wss, the host, and the port.
var urlForm = regexp.MustCompile(`\b(?:http|ws)(s?)://(?:[^/"@\s]*@)?(\[[^\]"]*\]|[^:/?#"'\s]+)(?::(\d{1,5}))?`)

// destinations returns the ports of all URLs in the configuration, and the namespaces of those that
// name a Service in this cluster. A Service may forward to any port of its pods.
func destinations(own, configuration string) (ports map[int32]bool, namespaces map[string]bool) {
	ports = map[int32]bool{443: true}
	namespaces = map[string]bool{}
	for _, match := range urlForm.FindAllStringSubmatch(configuration, -1) {
		secure := match[1] != ""
		host := match[2]
		port := match[3]
		switch number, err := strconv.ParseUint(port, 10, 16); {
		case err == nil && number > 0:
			ports[int32(number)] = true
		case !secure:
			ports[80] = true
		}
		labels := strings.Split(strings.TrimSuffix(host, "."), ".")
		if i := slices.Index(labels, "svc"); i >= 2 {
			namespaces[labels[i-1]] = true
		} else if len(labels) == 1 && host != "localhost" && host[0] != '[' {
			namespaces[own] = true
		}
	}
	return ports, namespaces
}

// Addresses returns all text that may contain the agent's server URLs: its configuration, and its
// containers' environment variables, such as HTTPS_PROXY.
func (a *Agent) Addresses() string {
	all := a.ConfigMap.Data[configFile]
	for _, c := range a.Template.Apply.Spec.Containers {
		for _, v := range c.Env {
			if v.Value != nil {
				all += "\n" + *v.Value
			}
		}
	}
	return all
}

func podsOf(namespace string) *applynetworking.NetworkPolicyPeerApplyConfiguration {
	return applynetworking.NetworkPolicyPeer().
		WithNamespaceSelector(applymeta.LabelSelector().WithMatchLabels(map[string]string{
			corev1.LabelMetadataName: namespace,
		}))
}

// podsWith selects pods of the policy's own namespace.
func podsWith(labels map[string]string) *applynetworking.NetworkPolicyPeerApplyConfiguration {
	return applynetworking.NetworkPolicyPeer().WithPodSelector(applymeta.LabelSelector().WithMatchLabels(labels))
}

func policyPorts(protocol corev1.Protocol, ports []int32) []*applynetworking.NetworkPolicyPortApplyConfiguration {
	all := make([]*applynetworking.NetworkPolicyPortApplyConfiguration, len(ports))
	for i, port := range ports {
		all[i] = applynetworking.NetworkPolicyPort().WithProtocol(protocol).WithPort(intstr.FromInt32(port))
	}
	return all
}
