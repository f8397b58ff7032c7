package desired

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	applynetworking "k8s.io/client-go/applyconfigurations/networking/v1"
	netutils "k8s.io/utils/net"
	"sigs.k8s.io/yaml"
)

// annotationExtraRules holds, on a NetworkPolicy with extra rules, the number of ingress and of
// egress rules that precede them.
const annotationExtraRules = "taudaemon.io/extra-rules-from"

// ExtraRules are appended to the NetworkPolicy of every daemon, for example for a service mesh.
type ExtraRules struct {
	ingress []applynetworking.NetworkPolicyIngressRuleApplyConfiguration
	egress  []applynetworking.NetworkPolicyEgressRuleApplyConfiguration
}

// AddIngress adds a list of ingress rules in YAML or JSON. It fails for an unknown field, which
// could open more than was meant, and for an invalid port or peer.
func (e *ExtraRules) AddIngress(text string) error {
	return addRules(&e.ingress, text, func(r networkingv1.NetworkPolicyIngressRule) error {
		return checkRule(r.Ports, r.From)
	})
}

// AddEgress is like AddIngress, for egress rules.
func (e *ExtraRules) AddEgress(text string) error {
	return addRules(&e.egress, text, func(r networkingv1.NetworkPolicyEgressRule) error {
		return checkRule(r.Ports, r.To)
	})
}

func addRules[Rule, Apply any](to *[]Apply, text string, check func(Rule) error) error {
	var rules []Rule
	if err := yaml.UnmarshalStrict([]byte(text), &rules); err != nil {
		return fmt.Errorf("expected a list of NetworkPolicy rules: %w", err)
	}
	for i, rule := range rules {
		var ac Apply
		if err := errors.Join(check(rule), convert(rule, &ac)); err != nil {
			return fmt.Errorf("rule %d: %w", i+1, err)
		}
		*to = append(*to, ac)
	}
	return nil
}

// checkRule repeats the API server's validation. A rule that it rejects would keep every new agent
// from starting.
func checkRule(ports []networkingv1.NetworkPolicyPort, peers []networkingv1.NetworkPolicyPeer) (err error) {
	for _, port := range ports {
		err = errors.Join(err, checkPort(port))
	}
	for _, peer := range peers {
		err = errors.Join(err, checkPeer(peer))
	}
	return err
}

func checkPort(p networkingv1.NetworkPolicyPort) error {
	numeric := p.Port != nil && p.Port.Type == intstr.Int
	switch {
	case p.Protocol != nil &&
		!slices.Contains([]corev1.Protocol{corev1.ProtocolTCP, corev1.ProtocolUDP, corev1.ProtocolSCTP}, *p.Protocol):
		return fmt.Errorf("protocol: expected TCP, UDP or SCTP, found %q", *p.Protocol)
	case numeric && len(validation.IsValidPortNum(p.Port.IntValue())) > 0,
		p.Port != nil && !numeric && len(validation.IsValidPortName(p.Port.StrVal)) > 0:
		return fmt.Errorf("port: expected a number from 1 to 65535 or a port's name, found %q", p.Port)
	case p.EndPort != nil &&
		(!numeric || *p.EndPort < p.Port.IntVal || len(validation.IsValidPortNum(int(*p.EndPort))) > 0):
		return fmt.Errorf("endPort: expected a number from a numeric port to 65535, found %d", *p.EndPort)
	}
	return nil
}

func checkPeer(p networkingv1.NetworkPolicyPeer) error {
	if (p.IPBlock != nil) == (p.PodSelector != nil || p.NamespaceSelector != nil) {
		return errors.New("expected a peer with either ipBlock, or podSelector and/or namespaceSelector")
	}
	if p.IPBlock == nil {
		_, pods := metav1.LabelSelectorAsSelector(p.PodSelector)
		_, namespaces := metav1.LabelSelectorAsSelector(p.NamespaceSelector)
		return errors.Join(pods, namespaces)
	}
	if invalid := validation.IsValidCIDR(field.NewPath("ipBlock", "cidr"), p.IPBlock.CIDR); len(invalid) > 0 {
		return invalid.ToAggregate()
	}
	_, block, _ := netutils.ParseCIDRSloppy(p.IPBlock.CIDR) // it is valid
	for _, text := range p.IPBlock.Except {
		if invalid := validation.IsValidCIDR(field.NewPath("ipBlock", "except"), text); len(invalid) > 0 {
			return invalid.ToAggregate()
		}
		_, part, _ := netutils.ParseCIDRSloppy(text)
		if !block.Contains(part.IP) || slices.Compare(part.Mask, block.Mask) <= 0 {
			return fmt.Errorf("ipBlock.except: expected a network within %s, found %q", block, text)
		}
	}
	return nil
}

// addTo appends the rules to the policy, and returns it.
func (e *ExtraRules) addTo(
	policy *applynetworking.NetworkPolicyApplyConfiguration,
) *applynetworking.NetworkPolicyApplyConfiguration {
	if len(e.ingress)+len(e.egress) == 0 {
		return policy
	}
	spec := policy.Spec
	policy.WithAnnotations(map[string]string{annotationExtraRules: fmt.Sprint(len(spec.Ingress), len(spec.Egress))})
	spec.Ingress = append(spec.Ingress, e.ingress...)
	spec.Egress = append(spec.Egress, e.egress...)
	return policy
}

// ownRules returns the rules of an existing policy without the extra ones. A port that an extra
// rule opens to one peer must not be carried over as open to every address.
func ownRules(policy *networkingv1.NetworkPolicy) (
	[]networkingv1.NetworkPolicyIngressRule, []networkingv1.NetworkPolicyEgressRule,
) {
	ingress := policy.Spec.Ingress
	egress := policy.Spec.Egress
	var in, out uint
	if _, err := fmt.Sscan(policy.Annotations[annotationExtraRules], &in, &out); err != nil {
		return ingress, egress
	}
	return ingress[:min(in, uint(len(ingress)))], egress[:min(out, uint(len(egress)))]
}
