package chart

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	verbKey    = v1alpha1.AnnotationVerb
	approveKey = v1alpha1.AnnotationApprove
	acceptKey  = v1alpha1.AnnotationAcceptLedger
	switchKey  = v1alpha1.AnnotationKillSwitch
)

var (
	requestID = strings.Repeat("f", core.RequestIDLength)
	origin    = ledger.Origin(ledger.Hash{0xab})
)

// desk is a namespace with an agent and a policy, whose malformed commands predate the admission
// policies.
type desk struct {
	*testing.T
	admin  client.Client
	onCall client.Client
	agent  *v1alpha1.TauDaemon
	policy *v1alpha1.RiskPolicy
}

func newDesk(t *testing.T) *desk {
	namespace := envtest.Namespace(t)
	d := &desk{T: t, admin: envtest.Client(t)}
	d.agent = &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace, Name: "eth", Finalizers: []string{"taudaemon.io/flatten"},
		Labels: map[string]string{"team": "a"}, Annotations: map[string]string{verbKey: "flaten", "note": "a"},
	}}
	d.agent.Spec.Economics.TradeQuantity = "1"
	d.policy = &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace, Name: v1alpha1.RiskPolicyName, Labels: map[string]string{"taudaemon.io/old": "a"},
		Annotations: map[string]string{switchKey: "flaten", "taudaemon.io/old": "a"},
	}}
	d.policy.Spec.Budget = "1000"
	// An earlier test's policies may still be in force.
	kubectl(t, "delete", "--ignore-not-found", "-k", "config/admission")
	for _, o := range []client.Object{d.agent, d.policy} {
		d.eventually("a malformed command stored without the policy", func() error {
			return d.admin.Create(t.Context(), o)
		})
	}
	kubectl(t, "apply", "--server-side", "-k", "config/admission", "--warnings-as-errors")
	kubectl(t, "apply", "--server-side", "-f", "config/crd/user_roles.yaml")
	d.onCall = d.user("ada", "taudaemon-on-call")
	d.eventually("both policies in force", func() error {
		malformed := d.try(d.admin, d.agent, annotation(verbKey, "x"))
		edit := d.try(d.onCall, d.agent, annotation("note", "b"))
		if !says(malformed, "must be") || !says(edit, "the on-call role") {
			return fmt.Errorf("%w and %w", malformed, edit)
		}
		return nil
	})
	return d
}

func (d *desk) eventually(expected string, check func() error) {
	d.Helper()
	deadline := time.Now().Add(time.Minute)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			d.Fatalf("expected %s, found %v", expected, err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// user returns the client of a user with these ClusterRoles in the namespace.
func (d *desk) user(name string, roles ...string) client.Client {
	d.Helper()
	for _, role := range roles {
		d.check(d.admin.Create(d.Context(), &rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: d.agent.Namespace, Name: name + "-" + role},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: name}},
		}))
	}
	config := envtest.Config(d)
	config.Impersonate.UserName = name
	as, err := client.New(config, client.Options{Scheme: envtest.Scheme(d)})
	d.check(err)
	return as
}

func (d *desk) check(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

func merge(patch string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(patch)) }

// try sends a merge patch as a dry run.
func (d *desk) try(as client.Client, o client.Object, patch string) error {
	return as.Patch(d.Context(), o.DeepCopyObject().(client.Object), merge(patch), client.DryRunAll)
}

// annotation returns the patch that sets an annotation, or removes it if value is nil.
func annotation(key string, value any) string {
	text, err := json.Marshal(map[string]any{key: value})
	if err != nil {
		panic(err)
	}
	return `{"metadata":{"annotations":` + string(text) + `}}`
}

func says(err error, text string) bool { return err != nil && strings.Contains(err.Error(), text) }

func TestAdmission(t *testing.T) {
	d := newDesk(t)
	// The last one changes the objects.
	for _, test := range []struct {
		name string
		run  func(*desk)
	}{
		{"a malformed command is refused", malformedCommands},
		{"a mistyped key is refused", mistypedKeys},
		{"what is admitted parses", admittedCommandsParse},
		{"an old value blocks nothing", oldValues},
		{"roles", roles},
		{"a reduce displaces no command", reduceDisplacesNoControlCommand},
		{"a pause displaces no halt", pauseReplacesNoPendingHalt},
		{"keeping coins needs the right to edit", keepCoinsNeedsAnEditor},
		{"on call only stops", onCallOnlyStops},
	} {
		t.Run(test.name, func(t *testing.T) {
			sub := *d
			sub.T = t
			test.run(&sub)
		})
	}
}

func malformedCommands(d *desk) {
	for _, c := range []struct {
		key       string
		on, notOn client.Object
		good, bad []string
	}{
		{verbKey, d.agent, d.policy,
			[]string{"1 pause", "1798300800 flatten", "7 halt", "7 halt " + strings.Repeat("é ", 99), "7 resume m3,q4"},
			[]string{"", "flatten", "7 Flatten", "7 resume", "7 resume m3, q4", "0 pause", "1798300800000 flatten"}},
		{verbKey, d.agent, d.policy,
			[]string{"7 reduce keep=1% entry=1", "7 reduce keep=99% entry=4711"},
			[]string{"7 reduce", "7 reduce keep=50%", "7 reduce keep=0% entry=1", "7 reduce keep=100% entry=1"}},
		{verbKey, d.agent, d.policy,
			[]string{"7 keep-coins position=3f9c01ab"},
			[]string{"7 keep-coins", "7 keep-coins position=3f9c", "7 flatten --keep-coins"}},
		{approveKey, d.agent, d.policy,
			[]string{requestID, requestID + " system:serviceaccount:a:b"},
			[]string{"", "true", requestID[1:], requestID + "f", strings.ToUpper(requestID)}},
		{acceptKey, d.agent, d.policy,
			[]string{origin},
			[]string{"", "true", origin + "0", origin + "\n", origin[:len(origin)-1]}},
		{v1alpha1.AnnotationAcceptLimits, d.agent, d.policy, []string{"stopLossBps=30"}, nil},
		{v1alpha1.AnnotationHoldUpgrades, d.agent, d.policy, []string{"true", "false"}, nil},
		{switchKey, d.policy, d.agent,
			[]string{"Pause", "Flatten", "Flatten 1798300800", "Off 0", "Off 1099511627775"},
			[]string{"", "flatten", "Flaten 7", "Flatten now", "Off", "Off 1099511627776", "Pause 1798300800000"}},
	} {
		for _, value := range c.good {
			if err := d.try(d.admin, c.on, annotation(c.key, value)); err != nil {
				d.Errorf("%s=%q: expected it admitted, found %v", c.key, value, err)
			}
		}
		for _, value := range c.bad {
			if err := d.try(d.admin, c.on, annotation(c.key, value)); !says(err, c.key+" must be") {
				d.Errorf("%s=%q: expected a refusal with the right form, found %v", c.key, value, err)
			}
		}
		if err := d.try(d.admin, c.notOn, annotation(c.key, c.good[0])); !says(err, c.key+" must be on a") {
			d.Errorf("%s on the wrong kind: expected a refusal, found %v", c.key, err)
		}
	}
	fresh := &v1alpha1.TauDaemon{Spec: d.agent.Spec}
	fresh.Namespace = d.agent.Namespace
	fresh.Name = "new"
	d.check(d.admin.Create(d.Context(), fresh.DeepCopy(), client.DryRunAll))
	fresh.Annotations = d.agent.Annotations
	if err := d.admin.Create(d.Context(), fresh, client.DryRunAll); !says(err, verbKey+" must be") {
		d.Errorf("a new agent with a malformed command: expected a refusal, found %v", err)
	}
}

func reduceDisplacesNoControlCommand(d *desk) {
	agent := &v1alpha1.TauDaemon{Spec: d.agent.Spec}
	agent.Namespace = d.agent.Namespace
	agent.Name = "reduced"
	agent.Annotations = map[string]string{verbKey: "7 flatten"}
	d.check(d.admin.Create(d.Context(), agent))
	reduce := annotation(verbKey, "8 reduce keep=50% entry=1")
	if err := d.try(d.admin, agent, reduce); !says(err, "has not taken yet") {
		d.Errorf("while the flatten is pending: expected a refusal, found %v", err)
	}
	d.check(d.admin.Status().Patch(d.Context(), agent, merge(`{"status":{"verb":{"serial":7}}}`)))
	d.check(d.try(d.admin, agent, reduce))
	if err := d.try(d.onCall, agent, reduce); !says(err, "the on-call role") {
		d.Errorf("on call: expected a refusal, found %v", err)
	}
}

func pauseReplacesNoPendingHalt(d *desk) {
	agent := &v1alpha1.TauDaemon{Spec: d.agent.Spec}
	agent.Namespace = d.agent.Namespace
	agent.Name = "halting"
	agent.Annotations = map[string]string{verbKey: "7 halt audit"}
	d.check(d.admin.Create(d.Context(), agent))
	keepsHalt := []string{"8 pause", "8 flatten unless-halted"}
	for _, value := range keepsHalt {
		if err := d.try(d.onCall, agent, annotation(verbKey, value)); !says(err, "may not replace a halt") {
			d.Errorf("%q while the halt is pending: expected a refusal, found %v", value, err)
		}
	}
	d.check(d.try(d.onCall, agent, annotation(verbKey, "8 flatten")))
	d.check(d.admin.Status().Patch(d.Context(), agent, merge(`{"status":{"verb":{"serial":7}}}`)))
	for _, value := range keepsHalt {
		d.check(d.try(d.onCall, agent, annotation(verbKey, value)))
	}
}

func keepCoinsNeedsAnEditor(d *desk) {
	keep := annotation(verbKey, "8 keep-coins position=3f9c01ab")
	editor := d.user("grace", "taudaemon-on-call", "taudaemon-editor")
	d.eventually("an editor's command admitted", func() error { return d.try(editor, d.agent, keep) })
	if err := d.try(d.onCall, d.agent, keep); !says(err, "the on-call role") {
		d.Errorf("on call: expected a refusal, found %v", err)
	}
}

func mistypedKeys(d *desk) {
	for _, o := range []client.Object{d.agent, d.policy} {
		for patch, want := range map[string]string{
			annotation("taudaemon.io/killswitch", "Flatten"):               "any other does nothing",
			annotation("taudaemon.io/verbs", "7 flatten"):                  "any other does nothing",
			annotation("TauDaemon.io/kill-switch", "Flatten"):              "any other does nothing",
			`{"metadata":{"labels":{"taudaemon.io/kill-switch":"Pause"}}}`: "use kubectl annotate",
		} {
			if err := d.try(d.admin, o, patch); !says(err, want) {
				d.Errorf("%s: expected a refusal with %q, found %v", patch, want, err)
			}
		}
		d.check(d.try(d.admin, o, annotation("team.taudaemon.io/owner", "ada")))
	}
}

// admittedCommandsParse compares the policy with the Go parsers. What the policy admits, they read as
// written. What they read and write back alike, the policy admits, but for the stated exceptions.
func admittedCommandsParse(d *desk) {
	compare := func(o client.Object, key, value string, parses, canonical bool) {
		err := d.try(d.admin, o, annotation(key, value))
		if err == nil && !parses || err != nil && (canonical || !says(err, key+" must be")) {
			d.Errorf("%s=%q: parses: %t, is canonical: %t, but the API server answers %v",
				key, value, parses, canonical, err)
		}
	}
	milliseconds := regexp.MustCompile(`^[0-9]{11}`)
	for _, serial := range []string{"", "0 ", "7 ", "7", "7  ", "-7 ", "+7 ", "9999999999 ", "99999999999999999999 "} {
		for _, rest := range []string{
			"pause", "pause\n", "pauses", "flatten now", "halt a\nb", "resume", "resume \u00a0", "resume q1", "stop",
			"keep-coins position=3f9c01ab", "keep-coins position=3F9C01AB", "flatten keep-coins",
		} {
			value := serial + rest
			v, err := v1alpha1.ParseControl(value)
			compare(d.agent, verbKey, value, err == nil,
				err == nil && v.String() == value && !milliseconds.MatchString(value))
		}
	}
	for _, word := range []string{"Pause", "Flatten", "Off", "off", " Pause", "Flattens"} {
		for _, number := range []string{"", " ", " 0", " 7", "7", " -7", " 7 a", " 1099511627775", " 1099511627776"} {
			value := word + number
			p := v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{switchKey: value}}}
			position, incident := p.KillSwitch()
			canonical := value == fmt.Sprint(position, " ", incident)
			compare(d.policy, switchKey, value, canonical || value == string(position), canonical)
		}
	}
	for _, after := range []string{"", " ", " ada", "\tada", ",ada", "0"} {
		id, _ := v1alpha1.ParseApproval(requestID + after)
		compare(d.agent, approveKey, requestID+after, id == requestID, id == requestID)
		compare(d.agent, v1alpha1.AnnotationDeny, requestID+after, id == requestID, id == requestID)
	}
}

func oldValues(d *desk) {
	for _, patch := range []string{
		`{"spec":{"suspend":true}}`, `{"metadata":{"finalizers":null}}`, `{"metadata":{"annotations":null}}`,
		annotation(approveKey, requestID), annotation(verbKey, nil),
	} {
		if err := d.try(d.admin, d.agent, patch); err != nil {
			d.Errorf("%s: expected it admitted, found %v", patch, err)
		}
	}
	d.check(d.try(d.admin, d.policy, `{"spec":{"budget":"5"}}`))
	d.check(d.try(d.admin, d.policy, annotation(switchKey, "Flatten")))
}

func roles(d *desk) {
	// A second role is not narrowed by being on call, and does not widen that for the other kind.
	editor := d.user("bob", "taudaemon-on-call", "taudaemon-editor")
	d.eventually("an editor who is on call to resume", func() error {
		return d.try(editor, d.agent, annotation(verbKey, "7 resume m1"))
	})
	if err := d.try(editor, d.policy, annotation(switchKey, "Off 7")); !says(err, "the on-call role") {
		d.Errorf("an editor who is on call lifts the kill switch: expected a refusal, found %v", err)
	}
	// A role that only patches, like that of the chart's last Job, is not taken for the on-call role.
	kubectl(d.T, "create", "clusterrole", d.agent.Namespace, "--verb=patch", "--resource=taudaemons")
	job := d.user("job", d.agent.Namespace)
	d.eventually("a finalizer removed", func() error { return d.try(job, d.agent, `{"metadata":{"finalizers":null}}`) })

	for _, role := range []string{"viewer", "editor", "risk-officer", "on-call"} {
		as := d.user(role, "taudaemon-"+role)
		for _, verb := range []string{"get", "list"} {
			d.eventually(role+" to "+verb+" Leases", func() error {
				review := &authorizationv1.SelfSubjectAccessReview{}
				review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{
					Namespace: d.agent.Namespace, Verb: verb, Group: "coordination.k8s.io", Resource: "leases",
				}
				if err := as.Create(d.Context(), review); err != nil || review.Status.Allowed {
					return err
				}
				return fmt.Errorf("%+v", review.Status)
			})
		}
	}
}

func onCallOnlyStops(d *desk) {
	expect := func(o client.Object, allowed bool, patches ...string) {
		d.Helper()
		for _, patch := range patches {
			err := d.try(d.onCall, o, patch)
			// The plugin OwnerReferencesPermissionEnforcement refuses a new owner before the policy can.
			refused := says(err, "the on-call role") || says(err, "cannot set an ownerRef")
			if allowed && err != nil || !allowed && !refused {
				d.Errorf("%T %s: expected it allowed: %t, found %v", o, patch, allowed, err)
			}
			if err := d.try(d.admin, o, patch); err != nil {
				d.Errorf("%T %s: expected an administrator allowed, found %v", o, patch, err)
			}
		}
	}
	for _, o := range []client.Object{d.agent, d.policy} {
		expect(o, false, `{"metadata":{"labels":{"team":"b"}}}`, `{"metadata":{"finalizers":["a.io/b"]}}`,
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"Pod","name":"a","uid":"1"}]}}`,
			`{"metadata":{"annotations":null}}`, annotation("note", "b"), annotation("empty", ""))
		for name, err := range map[string]error{
			"delete":       d.onCall.Delete(d.Context(), o, client.DryRunAll),
			"write status": d.onCall.Status().Patch(d.Context(), o, merge(`{}`)),
		} {
			if !says(err, "forbidden") {
				d.Errorf("%s of %T: expected it forbidden, found %v", name, o, err)
			}
		}
	}

	d.check(d.admin.Status().Patch(d.Context(), d.agent, merge(`{"status":{"verb":{"serial":6}}}`)))
	expect(d.agent, true, annotation(verbKey, "7 pause"), annotation(verbKey, "7 flatten"))
	expect(d.agent, false, annotation(verbKey, "7 resume m1"), annotation(verbKey, "7 halt pause"),
		annotation(verbKey, "6 pause"), annotation(verbKey, nil), annotation("note", nil),
		annotation(approveKey, requestID), annotation(acceptKey, origin),
		`{"spec":{"suspend":true}}`, `{"metadata":{"finalizers":null}}`, `{"metadata":{"labels":null}}`,
		`{"metadata":{"annotations":{"taudaemon.io/verb":"7 pause"}},"spec":{"economics":{"tradeQuantity":"2"}}}`)

	pause := annotation(switchKey, "Pause 1798300800")
	flatten := annotation(switchKey, "Flatten 1798300801")
	expect(d.policy, true, pause, flatten, annotation(switchKey, "Pause"))
	expect(d.policy, false, annotation(switchKey, "Off 7"), annotation(switchKey, nil),
		annotation(switchKey, "Pause 1099511627775"), `{"spec":{"budget":"5"}}`)
	d.check(d.onCall.Patch(d.Context(), d.policy, merge(annotation(switchKey, "Flatten 9999999999"))))
	expect(d.policy, true, flatten, annotation(switchKey, "Flatten 10000000000"))
	expect(d.policy, false, pause)
	// The annotation is lost, and the agents are still latched.
	d.check(d.admin.Patch(d.Context(), d.policy, merge(annotation(switchKey, nil))))
	expect(d.policy, true, pause)
	d.check(d.admin.Status().Patch(d.Context(), d.policy, merge(`{"status":{"killSwitch":"Flatten"}}`)))
	expect(d.policy, true, flatten)
	expect(d.policy, false, pause)
}

// TestTwoReleasesShareTheAdmissionPoliciesLong also shows that the on-call role comes and goes with the
// policy that confines it.
func TestTwoReleasesShareTheAdmissionPoliciesLong(t *testing.T) {
	tier.Long(t)
	kubectl(t, "delete", "--ignore-not-found", "-k", "config/admission")
	release := func(namespace string, args ...string) {
		must(t, append(args, "--kubeconfig", envtest.KubeConfig(t), "--namespace", namespace, "--no-hooks")...)
	}
	expect := func(when string, count int) {
		t.Helper()
		found := kubectl(t, "get", "--ignore-not-found", "-k", "config/admission", "-o", "name")
		if len(strings.Fields(found)) != count {
			t.Errorf("%s: expected %d objects of config/admission, found %q", when, count, found)
		}
	}
	team := envtest.Namespace(t)
	owner := envtest.Namespace(t)
	release(team, "install", "taudaemon", chart, "--set", "crds.install=false,watchNamespaces={"+team+"}")
	expect("a restricted install", 0)
	// The CRDs are those of the test's API server.
	release(owner, "install", "taudaemon", chart, "--take-ownership", "--set", "watchNamespaces={"+owner+"}")
	release(team, "upgrade", "taudaemon", chart, "--reuse-values")
	release(team, "uninstall", "taudaemon")
	expect("a full install", 9)
	// It would conflict with Helm if the file left out a default.
	kubectl(t, "apply", "--server-side", "-k", "config/admission")
	release(owner, "uninstall", "taudaemon")
	expect("after the uninstall", 2) // taudaemon-in-use and its binding stay, as the agents do
}
