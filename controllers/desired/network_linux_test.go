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

// nftables translates a policy into rules for the network namespace of its pod. address holds the
// address of each Kubernetes namespace. What a policy forbids is refused, so that no test waits.
func nftables(p *networkingv1.NetworkPolicy, address map[string]string) string {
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
			fmt.Fprintf(&b, "ip %s %s %saccept\n", direction, address[peer.NamespaceSelector.MatchLabels[corev1.LabelMetadataName]], match)
		}
	}
	chain := func(hook string, rules func()) {
		fmt.Fprintf(&b, "chain at_%s { type filter hook %s priority 0;\nct state established,related accept\niifname lo accept\n", hook, hook)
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

func TestThePolicyOpensWhatTheAgentNeedsAndNothingElse(t *testing.T) {
	tier.Long(t)
	tier.Root(t)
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
		run("", "ip", "netns", "add", network(of))
		t.Cleanup(func() { _ = exec.Command("ip", "netns", "delete", network(of)).Run() })
	}
	const agent = "agent"
	make(agent)
	run("", "ip", "-n", network(agent), "link", "set", "lo", "up") // a refusal comes back this way
	address := map[string]string{}
	for i, peer := range []string{"monitoring", "feeds", "internet"} {
		make(peer)
		link := fmt.Sprintf("to%d", i)
		run("", "ip", "-n", network(agent), "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", network(peer))
		run("", "ip", "-n", network(agent), "address", "add", fmt.Sprintf("10.77.%d.1/24", i), "dev", link)
		run("", "ip", "-n", network(agent), "link", "set", link, "up")
		address[peer] = fmt.Sprintf("10.77.%d.2", i)
		run("", "ip", "-n", network(peer), "address", "add", address[peer]+"/24", "dev", "eth0")
		run("", "ip", "-n", network(peer), "link", "set", "eth0", "up")
	}

	configuration := `url = "https://node.test:8545/v1"` + "\n" + `url = "http://prices.feeds.svc/last"` + "\n"
	built := desired.BuildNetworkPolicy(sample(), configuration, desired.Network{ScraperNamespace: "monitoring", APIPorts: []int32{6443}}, nil)
	encoded, err := json.Marshal(built)
	if err != nil {
		t.Fatal(err)
	}
	policy := &networkingv1.NetworkPolicy{}
	if err := json.Unmarshal(encoded, policy); err != nil {
		t.Fatal(err)
	}
	run(nftables(policy, address), "ip", "netns", "exec", network(agent), "nft", "-f", "-")

	for _, c := range []struct {
		from, to string
		port     int
		open     bool
	}{
		{"monitoring", agent, 8080, true},
		{"monitoring", agent, 9000, false},
		{"internet", agent, 8080, false},
		{agent, "internet", 443, true},
		{agent, "internet", 6443, true},
		{agent, "internet", 8545, true},
		{agent, "internet", 22, false},
		{agent, "feeds", 8080, true},
		{agent, "monitoring", 8080, false},
	} {
		target := address[c.to]
		if c.to == agent {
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
