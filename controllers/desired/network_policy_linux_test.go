package desired_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// inNamespace runs do in a network namespace. Sockets that do makes stay there.
func inNamespace(t *testing.T, name string, do func()) {
	t.Helper()
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread ends with the goroutine
		file, err := os.Open("/var/run/netns/" + name)
		if err == nil {
			defer file.Close()
			err = unix.Setns(int(file.Fd()), unix.CLONE_NEWNET)
		}
		if err == nil {
			do()
		}
		done <- err
	}()
	if err := <-done; err != nil {
		t.Fatalf("enter network namespace %s: %v", name, err)
	}
}

// nftables translates a policy into rules for the network namespace of its pod. address returns
// the address of a peer. What a policy forbids is refused, so that no test waits.
func nftables(p *networkingv1.NetworkPolicy, address func(networkingv1.NetworkPolicyPeer) string) string {
	var b strings.Builder
	ports := func(all []networkingv1.NetworkPolicyPort) (text string) {
		for _, port := range all {
			if *port.Protocol == corev1.ProtocolTCP {
				text += port.Port.String() + ","
			}
		}
		return strings.TrimSuffix(text, ",")
	}
	rule := func(direction string, peers []networkingv1.NetworkPolicyPeer, allowed []networkingv1.NetworkPolicyPort) {
		match := ""
		if len(allowed) > 0 {
			tcp := ports(allowed)
			if tcp == "" {
				return
			}
			match = "tcp dport {" + tcp + "} "
		}
		if len(peers) == 0 {
			fmt.Fprintln(&b, match+"accept")
		}
		for _, peer := range peers {
			fmt.Fprintf(&b, "ip %s %s %saccept\n", direction, address(peer), match)
		}
	}
	chain := func(hook string, rules func()) {
		fmt.Fprintf(&b,
			"chain at_%s { type filter hook %s priority 0;\nct state established,related accept\niifname lo accept\n",
			hook, hook)
		rules()
		fmt.Fprintln(&b, "meta l4proto tcp reject with tcp reset\n}")
	}
	fmt.Fprintln(&b, "table inet agent {")
	chain("input", func() {
		for _, r := range p.Spec.Ingress {
			rule("saddr", r.From, r.Ports)
		}
	})
	chain("output", func() {
		for _, r := range p.Spec.Egress {
			rule("daddr", r.To, r.Ports)
		}
	})
	fmt.Fprintln(&b, "}")
	return b.String()
}

// link is a connection that a test tries.
type link struct {
	from, to string
	port     int
	open     bool
}

// enforce gives the pod a network namespace with the policy, connects each peer to it, and tries
// the links. A peer is named after its Kubernetes namespace or, if it is a pod in the policy's own,
// after its label desired.LabelName.
func enforce(t *testing.T, built any, pod string, peers []string, links []link) {
	t.Helper()
	tier.Program(t, "nft")
	tier.Program(t, "ip")
	run := func(stdin, name string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Stdin = strings.NewReader(stdin)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s %s: %v: %s", name, strings.Join(args, " "), err, out)
		}
	}
	network := func(of string) string { return fmt.Sprintf("td%d-%s", os.Getpid(), of) }
	make := func(of string) {
		add := exec.CommandContext(t.Context(), "ip", "netns", "add", network(of))
		if out, err := add.CombinedOutput(); err != nil {
			tier.Missing(t, "the right to create a network namespace: %v: %s", err, out)
		}
		t.Cleanup(func() { _ = exec.Command("ip", "netns", "delete", network(of)).Run() })
	}
	make(pod)
	run("", "ip", "-n", network(pod), "link", "set", "lo", "up") // a refusal comes back this way
	address := map[string]string{}
	for i, peer := range peers {
		make(peer)
		device := fmt.Sprintf("to%d", i)
		run("", "ip", "-n", network(pod), "link", "add", device, "type", "veth", "peer", "name", "eth0", "netns",
			network(peer))
		run("", "ip", "-n", network(pod), "address", "add", fmt.Sprintf("10.77.%d.1/24", i), "dev", device)
		run("", "ip", "-n", network(pod), "link", "set", device, "up")
		address[peer] = fmt.Sprintf("10.77.%d.2", i)
		run("", "ip", "-n", network(peer), "address", "add", address[peer]+"/24", "dev", "eth0")
		run("", "ip", "-n", network(peer), "link", "set", "eth0", "up")
	}

	encoded, err := json.Marshal(built)
	if err != nil {
		t.Fatal(err)
	}
	policy := &networkingv1.NetworkPolicy{}
	if err := json.Unmarshal(encoded, policy); err != nil {
		t.Fatal(err)
	}
	if got := policy.Spec.PodSelector.MatchLabels[desired.LabelName]; got != pod || len(policy.Spec.PolicyTypes) != 2 {
		t.Fatalf("expected a policy for both directions of %s, found %v of %s", pod, policy.Spec.PolicyTypes, got)
	}
	run(nftables(policy, func(peer networkingv1.NetworkPolicyPeer) string {
		if peer.PodSelector != nil {
			return address[peer.PodSelector.MatchLabels[desired.LabelName]]
		}
		return address[peer.NamespaceSelector.MatchLabels[corev1.LabelMetadataName]]
	}), "ip", "netns", "exec", network(pod), "nft", "-f", "-")

	for _, c := range links {
		target := address[c.to]
		if c.to == pod {
			target = strings.TrimSuffix(address[c.from], "2") + "1"
		}
		target = fmt.Sprintf("%s:%d", target, c.port)
		var err error
		var listener net.Listener
		inNamespace(t, network(c.to), func() { listener, err = net.Listen("tcp", target) })
		if err != nil {
			t.Fatal(err)
		}
		var conn net.Conn
		inNamespace(t, network(c.from), func() { conn, err = net.DialTimeout("tcp", target, time.Minute) })
		if (err == nil) != c.open {
			t.Errorf("%s to %s, port %d: expected open %t, found %v", c.from, c.to, c.port, c.open, err)
		}
		if conn != nil {
			_ = conn.Close()
		}
		_ = listener.Close()
	}
}

func TestPolicyOpensWhatTheAgentNeedsAndNothingElseLong(t *testing.T) {
	tier.Long(t)
	td := liveModel(t)
	agent := td.Name
	strategy := strategyLabel(t, td)
	configuration := `url = "https://node.test:8545/v1"` + "\n" + `url = "http://prices.feeds.svc/last"` + "\n"
	built := desired.BuildNetworkPolicy(td, configuration,
		desired.Network{ScraperNamespace: "monitoring", APIPorts: []int32{6443}}, nil)
	enforce(t, built, agent, []string{"monitoring", "feeds", "internet", strategy}, []link{
		{"monitoring", agent, 8080, true},
		{"monitoring", agent, 9000, false},
		{"internet", agent, 8080, false},
		{strategy, agent, 8080, false},
		{agent, "internet", 443, true},
		{agent, "internet", 6443, true},
		{agent, "internet", 8545, true},
		{agent, "internet", 22, false},
		{agent, "internet", 8082, false},
		{agent, "feeds", 8080, true},
		{agent, "monitoring", 8080, false},
		{agent, strategy, 8082, true},
	})
}

func TestOnlyTheDaemonCallsItsStrategyWhichCallsNobodyLong(t *testing.T) {
	tier.Long(t)
	td := liveModel(t)
	agent := td.Name
	strategy := strategyLabel(t, td)
	enforce(t, desired.BuildStrategyNetworkPolicy(td), strategy, []string{agent, "another-agent", "internet"}, []link{
		{agent, strategy, 8082, true},
		{agent, strategy, 9000, false},
		{"another-agent", strategy, 8082, false},
		{"internet", strategy, 8082, false},
		{strategy, agent, 8080, false},
		{strategy, agent, 8081, false},
		{strategy, "internet", 443, false},
		{strategy, "internet", 6443, false},
	})
}

// strategyLabel returns desired.LabelName of the strategy's pod.
func strategyLabel(t *testing.T, td *v1alpha1.TauDaemon) string {
	t.Helper()
	return desired.BuildStrategyStatefulSet(td, render(t, td), 1).Spec.Template.Labels[desired.LabelName]
}
