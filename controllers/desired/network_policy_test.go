package desired_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// openTo returns the TCP ports and the namespaces that the policy lets the pod connect to.
func openTo(
	t *testing.T, configuration string, before *networkingv1.NetworkPolicy,
) (policy *networkingv1.NetworkPolicy, ports []int,
	namespaces []string) {
	t.Helper()
	encoded, err := json.Marshal(desired.BuildNetworkPolicy(sample(), configuration, desired.Network{}, before))
	if err != nil {
		t.Fatal(err)
	}
	policy = &networkingv1.NetworkPolicy{}
	if err := json.Unmarshal(encoded, policy); err != nil {
		t.Fatal(err)
	}
	for _, port := range policy.Spec.Egress[1].Ports {
		ports = append(ports, port.Port.IntValue())
	}
	for _, rule := range policy.Spec.Egress[2:] {
		namespaces = append(namespaces, rule.To[0].NamespaceSelector.MatchLabels["kubernetes.io/metadata.name"])
	}
	return policy, ports, namespaces
}

func TestPolicyOpensThePortOfEachURL(t *testing.T) {
	for url, test := range map[string]struct {
		ports      []int
		namespaces []string
	}{
		"":                                      {[]int{53, 443, 5353}, nil},
		"https://api.kraken.test/0":             {[]int{53, 443, 5353}, nil},
		"http://feed.test/price":                {[]int{53, 80, 443, 5353}, nil},
		"wss://user:secret@node.test:8546":      {[]int{53, 443, 5353, 8546}, nil},
		"http://[fd00::1]:8545/":                {[]int{53, 443, 5353, 8545}, nil},
		"http://feed-1.feeds.svc/price":         {[]int{53, 80, 443, 5353}, []string{"feeds"}},
		"https://feed.feeds.svc.cluster.local.": {[]int{53, 443, 5353}, []string{"feeds"}},
		"http://feed:8080":                      {[]int{53, 443, 5353, 8080}, []string{"trading"}},
		"http://localhost:8080":                 {[]int{53, 443, 5353, 8080}, nil},
	} {
		policy, ports, namespaces := openTo(t, `url = "`+url+`"`, nil)
		if !slices.Equal(ports, test.ports) || !slices.Equal(namespaces, test.namespaces) {
			t.Errorf("%s: expected ports %v and namespaces %v, found %v and %v",
				url, test.ports, test.namespaces, ports, namespaces)
		}
		if len(policy.Spec.Ingress) != 0 {
			t.Errorf("no scraper: expected no way in, found %v", policy.Spec.Ingress)
		}
	}
}

func TestOldDaemonKeepsItsWayOutWhileItIsReplaced(t *testing.T) {
	before, _, _ := openTo(t, `"http://feed.feeds.svc:8545"`, nil)
	during, ports, namespaces := openTo(t, `"http://feed.test:9000"`, before)
	want := []int{53, 443, 5353, 8545, 9000}
	if !slices.Equal(ports, want) || !slices.Equal(namespaces, []string{"feeds"}) {
		t.Errorf("expected the ports of both configurations, %v, and feeds; found %v and %v", want, ports, namespaces)
	}
	if _, again, _ := openTo(t, `"http://feed.test:9000"`, during); !slices.Equal(again, ports) {
		t.Errorf("expected no further change, found %v", again)
	}
}

func TestExtraRuleIsNotWidenedWhileAPodIsReplaced(t *testing.T) {
	n := desired.Network{}
	if err := n.Extra.AddEgress("[{to: [{namespaceSelector: {matchLabels: {mesh: control}}}], ports: " +
		"[{port: 15012}]}]"); err != nil {
		t.Fatal(err)
	}
	first, err := json.Marshal(desired.BuildNetworkPolicy(sample(), "", n, nil))
	before := &networkingv1.NetworkPolicy{}
	if err != nil || json.Unmarshal(first, before) != nil || len(before.Spec.Egress) != 3 {
		t.Fatalf("expected two rules and the extra one, found %s and the error %v", first, err)
	}
	if during, _ := json.Marshal(desired.BuildNetworkPolicy(sample(), "", n, before)); string(during) != string(first) {
		t.Errorf("expected %s, found %s", first, during)
	}
}

func TestInvalidExtraRuleIsRefused(t *testing.T) {
	for rules, want := range map[string]string{
		"{ports: []}":                                                    "expected a list",
		"[{from: [{podSelector: {}}]}]":                                  `unknown field "from"`,
		"[{}, {ports: [{port: 70000}]}]":                                 "rule 2: port",
		"[{ports: [{port: '53'}]}]":                                      "port",
		"[{ports: [{port: 53, protocol: udp}]}]":                         "protocol",
		"[{ports: [{port: 53, endPort: 52}]}]":                           "endPort",
		"[{to: [{}]}]":                                                   "expected a peer",
		"[{to: [{ipBlock: {cidr: 169.254.20.10}}]}]":                     "ipBlock.cidr",
		"[{to: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}]}]": "ipBlock.except",
		"[{to: [{podSelector: {matchLabels: {'a b': c}}}]}]":             "a b",
	} {
		if err := new(desired.ExtraRules).AddEgress(rules); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", rules, want, err)
		}
	}
}
