package main

import (
	"context"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// sentToPod returns the command lines that a command of the plugin runs in the pod of a holder, while no
// operator responds.
func sentToPod(t *testing.T, command string) (lines []string) {
	t.Helper()
	td := live("eth", time.Hour)
	withLedger, _ := witnessed(t)
	td.Status.Ledger = withLedger.Status.Ledger
	td.Status.Position.EntryTick = 12
	td.Status.Position.ID = "3f9c01ab"
	sent := make(chan string, 9)
	p := withPod(t, td, func(line string) string {
		sent <- line
		return `{"done":true,"text":"done"}`
	})
	p.client = interceptor.NewClient(p.client.(client.WithWatch), interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			o.(*authenticationv1.SelfSubjectReview).Status.UserInfo.Username = "system:serviceaccount:a:b"
			return nil
		},
	})
	_, err := execute(t, *p, strings.Fields(command)...) // most commands reject the pod's answer
	if len(sent) == 0 {
		t.Fatalf("expected a command in the pod, found none, and the error %v", err)
	}
	for len(sent) > 0 {
		lines = append(lines, <-sent)
	}
	return lines
}

func TestExecPolicyAllowsThePluginAndNoWayToTheKeys(t *testing.T) {
	namespace := envtest.Namespace(t)
	for _, command := range []string{
		"apply -k config/admission",
		"create role exec --verb=create --resource=pods/exec -n " + namespace,
		"create role secrets --verb=get --resource=secrets -n " + namespace,
		"create rolebinding exec --role=exec --user=support --user=owner -n " + namespace,
		"create rolebinding secrets --role=secrets --user=owner -n " + namespace,
	} {
		if _, stderr, err := envtest.Kubectl(t, strings.Fields(command)...); err != nil {
			t.Fatalf("kubectl %s: %v: %s", command, err, stderr)
		}
	}
	config := envtest.Config(t)
	// There is no pod, so a request that passes admission ends with NotFound.
	exec := func(user, pod, container, line string) error {
		as := *config
		as.Impersonate.UserName = user
		request := typedcore.NewForConfigOrDie(&as).RESTClient().Post().Namespace(namespace).Resource("pods").
			Name(pod).SubResource("exec").Param("container", container).Param("stdout", "true")
		for word := range strings.FieldsSeq(line) {
			request.Param("command", word)
		}
		return client.IgnoreNotFound(request.Do(context.Background()).Error())
	}
	refused := func(err error) bool { return err != nil && strings.Contains(err.Error(), "permission to get Secrets") }
	expect := func(t *testing.T, allowed bool, pod, container, line string) {
		t.Helper()
		if err := exec("support", pod, container, line); allowed && err != nil || !allowed && !refused(err) {
			t.Errorf("%s in %s/%s: expected it allowed: %t, found %v", line, pod, container, allowed, err)
		}
	}
	pod := desired.PodName("eth")
	const cat = "/opt/tau/usr/bin/cat /secrets/kraken/private-key"
	// The API server begins to use a policy and a role some time after they were applied.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		support, owner := exec("support", pod, "", cat), exec("owner", pod, "", cat)
		if refused(support) && owner == nil {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("expected only a reader of Secrets to run a program, found %v and %v", support, owner)
		}
	}

	t.Chdir(t.TempDir())
	for _, command := range []string{
		"pause eth", "halt eth --reason=/maintenance", "resume eth --incident=m1,q2", "flatten eth",
		"flatten eth --keep-coins", "reduce eth --keep=50%", "why eth --tick 7 --specs -o json", "trades eth",
		"resolve eth 3f9c --not-executed", "resolve eth 3f9c --quantity 1 --price 2 --fee 0.1 --base-fee 0.1 --json",
		"ledger show eth --kind boot,tick --from 1 --limit 2 --from-tick 3 --to-tick 4",
		"ledger show eth --since 24h --until 1h --follow --json",
		"history eth --since 2d --until today --full", "report eth --since 2026-01-02", "report eth -o yaml",
		"trades eth --since 7d --until 15:04",
		"ledger prove eth 42", "ledger verify eth", "ledger backup eth copy", "support-bundle eth",
	} {
		t.Run(command, func(t *testing.T) {
			for _, line := range sentToPod(t, command) {
				expect(t, true, pod, desired.ContainerName, line)
			}
		})
	}

	ledger := desired.LedgerDir + "/" + desired.LiveFolder("ETH/USD")
	for line, allowed := range map[string]bool{
		// What the plugin and the docs tell the user to type.
		"/taud status":        true,
		"/taud why":           true,
		"/taud approve 3f9c":  true,
		"/taud deny 3f9c":     true,
		"/taud version":       true,
		"/taud ledger verify": true,
		"/taud trades --csv":  true,
		"/taud report":        true,
		"/taud history --since yesterday --until today --full":          true,
		"/taud ledger show --kind outcome --since 2026-01-02T15:04:05Z": true,
		"/taud ledger backup " + ledger + " -":                          true,
		// Other programs, commands, files and folders.
		"/taud":                       false,
		"/proc/1/exe status":          false,
		"/taud --data-dir=status run": false,
		"/taud run":                   false,
		"/taud dashboard":             false,
		"/taud spec check /secrets/kraken/api-key":           false,
		"/taud check --tau-bin=/opt/tau/usr/bin/cat":         false,
		"/taud replay --tau-bin=/opt/tau/usr/bin/cat":        false,
		"/taud status --config /secrets/kraken/api-key":      false,
		"/taud status -c/secrets/kraken/api-key":             false,
		"/taud status -hc /secrets/kraken/api-key":           false,
		"/taud pause --data-dir=/secrets":                    false,
		"/taud why --ledger=/secrets":                        false,
		"/taud report --html=/var/lib/taud/a":                false,
		"/taud trades /secrets --json":                       false,
		"/taud report --html 1":                              false,
		"/taud report --config=/secrets/kraken/api-key":      false,
		"/taud history /secrets":                             false,
		"/taud history --data-dir=/secrets":                  false,
		"/taud trades secrets":                               false,
		"/taud trades -- --json=/../secrets":                 false,
		"/taud ledger":                                       false,
		"/taud ledger show " + ledger + "/../../../secrets":  false,
		"/taud ledger verify --key=/secrets/kraken/api-key":  false,
		"/taud ledger verify --checkpoint=/secrets/kraken/a": false,
		"/taud ledger prove " + ledger + " 1 --out=a":        false,
		"/taud ledger backup " + ledger + " /var/lib/taud/a": false,
		"/taud ledger backup /secrets -":                     false,
		"/taud ledger rotate-key " + ledger:                  false,
	} {
		expect(t, allowed, pod, desired.ContainerName, line)
	}

	for _, c := range []struct {
		pod, container string
		allowed        bool
	}{
		{desired.InstanceName("eth", 12) + "-0", desired.ContainerName, false},
		{desired.DaemonTrialName("eth"), desired.ContainerName, false},
		{desired.StrategyName("eth") + "-0", desired.StrategyContainerName, true},
		{"web-0", desired.ContainerName, true},
		{"not-our-taud-0", "web", true},
	} {
		expect(t, c.allowed, c.pod, c.container, cat)
	}
}
