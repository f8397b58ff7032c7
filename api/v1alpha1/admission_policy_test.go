package v1alpha1_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcore "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// TestOnlyWhoMayGoLiveGoesLive applies config/policy. Two people may edit TauDaemons, and one of
// them may also set mode: Live, and change or release a Live agent.
func TestOnlyWhoMayGoLiveGoesLive(t *testing.T) {
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	const policy = "config/policy/who-may-go-live.yaml"
	if _, stderr, err := envtest.Kubectl(t, "apply", "-f", policy); err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	t.Cleanup(func() {
		for _, name := range []string{"taudaemon-live", "taudaemon-live-exec"} {
			meta := metav1.ObjectMeta{Name: name}
			if err := errors.Join(
				c.Delete(context.Background(), &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: meta}),
				c.Delete(context.Background(), &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: meta})); err != nil {
				t.Error(err)
			}
		}
	})
	person := func(name string, resources ...string) client.Client {
		meta := metav1.ObjectMeta{Namespace: ns, Name: name}
		role := &rbacv1.Role{
			ObjectMeta: meta,
			Rules: []rbacv1.PolicyRule{
				{APIGroups: []string{"taudaemon.io"}, Resources: resources,
					Verbs: []string{"create", "update", "patch"}},
				{APIGroups: []string{""}, Resources: []string{"pods/exec"}, Verbs: []string{"create"}},
			},
		}
		binding := &rbacv1.RoleBinding{
			ObjectMeta: meta,
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}},
		}
		for _, object := range []client.Object{role, binding} {
			if err := c.Create(context.Background(), object); err != nil {
				t.Fatal(err)
			}
		}
		config := envtest.Config(t)
		config.Impersonate = rest.ImpersonationConfig{UserName: name}
		as, err := client.New(config, client.Options{Scheme: envtest.Scheme(t)})
		if err != nil {
			t.Fatal(err)
		}
		return as
	}
	editor := person("editor", "taudaemons")
	trader := person("trader", "taudaemons", "taudaemons/live")
	live := func() *v1alpha1.TauDaemon {
		td := minimal(ns)
		td.Spec.Mode = v1alpha1.ModeLive
		td.Spec.Market = "ETH/USD"
		td.Spec.Economics.Capital = "1000"
		td.Spec.Risk.MaxLossPerDay = "30"
		td.Spec.Risk.MaxTotalLoss = "150"
		td.Spec.Oracle.Exchanges = []v1alpha1.Exchange{v1alpha1.ExchangeKraken}
		td.Spec.Strategy = &v1alpha1.StrategySpec{Signal: &v1alpha1.SignalStrategy{}}
		td.Spec.Venue.Kraken = &v1alpha1.KrakenVenue{SecretRef: &v1alpha1.SecretReference{Name: "kraken"}}
		return td
	}
	goLive := func(as client.Client) error { return as.Create(context.Background(), live(), client.DryRunAll) }
	// There is no pod, so a request that passes admission ends with NotFound.
	pod := "a-taud-0"
	exec := func(user, command string) error {
		config := envtest.Config(t)
		config.Impersonate = rest.ImpersonationConfig{UserName: user}
		request := typedcore.NewForConfigOrDie(config).RESTClient().Post().Namespace(ns).Resource("pods").
			Name(pod).SubResource("exec")
		for word := range strings.FieldsSeq(command) {
			request.Param("command", word)
		}
		return client.IgnoreNotFound(request.Param("stdout", "true").Do(context.Background()).Error())
	}
	denied := func(err error) bool {
		return err != nil && strings.Contains(err.Error(), "needs permission to update taudaemons/live")
	}
	// The API server begins to use a policy some time after it was applied.
	var err error
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		err = goLive(editor)
		if denied(err) && denied(exec("editor", "/taud resume")) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("expected the editor refused, found %v", err)
		}
	}
	if err := goLive(trader); err != nil {
		t.Errorf("expected the trader allowed, found %v", err)
	}
	if err := editor.Create(context.Background(), minimal(ns), client.DryRunAll); err != nil {
		t.Errorf("expected the editor allowed on paper, found %v", err)
	}
	for _, pod = range []string{"a-taud-0", "a-taud-trial"} {
		if err := exec("editor", "/opt/tau/usr/bin/cat /secrets/kraken/private-key"); !denied(err) {
			t.Errorf("%s: expected a program of the Tau image denied, found %v", pod, err)
		}
	}
	pod = "a-taud-12-0" // after a failover
	for command, gated := range map[string]bool{
		"/taud resolve 1 --not-executed": true,
		"/taud ledger restore a b":       true,
		"/taud ledger backup a b":        true,
		"/taud check -- /taud resume":    true,
		"/taud --data-dir=why release":   true,
		"/taud ledger prove a 1 --out=b": true,
		"/proc/1/exe halt":               true,
		"/taud":                          true,
		"/taud flatten --keep-coins":     true,
		"/taud halt":                     false,
		"/taud flatten":                  false,
		"/taud why --tick 1":             false,
		"/taud ledger backup a -":        false,
		"/taud check":                    false,
		"/taud pause":                    false,
		"/taud trades a --json":          false,
		"/taud report a --html=b":        true,
		"/taud approve 3f9c":             true,
	} {
		if err := exec("editor", command); denied(err) != gated || !gated && err != nil {
			t.Errorf("%s: expected the editor denied: %t, found %v", command, gated, err)
		}
		if err := exec("trader", command); err != nil {
			t.Errorf("%s: expected the trader allowed, found %v", command, err)
		}
	}

	td := live()
	if err := trader.Create(context.Background(), td); err != nil {
		t.Fatal(err)
	}
	patch := func(as client.Client, text string, options ...client.PatchOption) error {
		return as.Patch(context.Background(), td.DeepCopy(),
			client.RawPatch(types.MergePatchType, []byte(text)), options...)
	}
	expect := func(gated bool, patches ...string) {
		t.Helper()
		for _, text := range patches {
			if err := patch(editor, text, client.DryRunAll); denied(err) != gated || !gated && err != nil {
				t.Errorf("%s: expected the editor denied: %t, found %v", text, gated, err)
			}
			if err := patch(trader, text, client.DryRunAll); err != nil {
				t.Errorf("%s: expected the trader allowed, found %v", text, err)
			}
		}
	}
	const (
		lift = `{"spec":{"risk":{"maxLossPerDay":"9000"}}}`
		stop = `{"metadata":{"annotations":{"taudaemon.io/verb":"7 flatten"}},"spec":{"suspend":true}}`
	)
	expect(true, lift, `{"spec":{"economics":{"capital":"9000"}}}`, `{"spec":{"oracle":{"exchanges":["Bitstamp"]}}}`,
		`{"spec":{"engine":{"specs":{"configMapRef":{"name":"mine"}}}}}`,
		`{"spec":{"strategy":{"signal":null,"program":{"image":"mine"}}}}`,
		`{"metadata":{"annotations":{"taudaemon.io/verb":"8 resume m1"}}}`,
		`{"metadata":{"annotations":{"taudaemon.io/verb":"8 keep-coins position=3f9c01ab"}}}`,
		`{"metadata":{"annotations":{"taudaemon.io/accept-ledger":"taudaemon.io/ledger/`+strings.Repeat("a", 64)+`"}}}`,
		`{"metadata":{"annotations":{"taudaemon.io/deny":"f370f75ab1f6 ada"}}}`,
		`{"metadata":{"annotations":{"taudaemon.io/approve":"f370f75ab1f6 ada"}}}`)
	expect(false, stop, `{"spec":{"mode":"Paper"}}`, `{"spec":{"logLevel":"debug"}}`,
		`{"metadata":{"finalizers":["taudaemon.io/flatten"]}}`)
	if err := patch(editor, `{"metadata":{"finalizers":["taudaemon.io/flatten","a.io/b"]}}`); err != nil {
		t.Fatal(err)
	}
	const abandon = `{"metadata":{"finalizers":null}}`
	expect(true, abandon, `{"metadata":{"finalizers":["a.io/b"]}}`)
	expect(false, `{"metadata":{"finalizers":["taudaemon.io/flatten"]}}`)
	operator, err := client.New(envtest.ManagerConfig(t), client.Options{Scheme: envtest.Scheme(t)})
	if err != nil {
		t.Fatal(err)
	}
	if err := patch(operator, abandon, client.DryRunAll); err != nil {
		t.Errorf("expected the operator allowed to remove its finalizer, found %v", err)
	}
	if err := patch(editor, stop); err != nil {
		t.Fatal(err)
	}
	expect(true, `{"spec":{"suspend":false}}`, `{"metadata":{"annotations":{"taudaemon.io/verb":"8 resume m1"}}}`)
	// The daemon stays Live until it has sold its position.
	if err := errors.Join(patch(editor, `{"spec":{"mode":"Paper"}}`),
		c.Status().Patch(context.Background(), td,
			client.RawPatch(types.MergePatchType, []byte(`{"status":{"mode":"Live"}}`)))); err != nil {
		t.Fatal(err)
	}
	expect(true, lift)
}
