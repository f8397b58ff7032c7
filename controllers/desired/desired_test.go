package desired_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

var settings = desired.Settings{Image: "registry.test/taud:1"}

var tauSpecs = map[string]string{"v35_integrated.tau": "# kernel\n", "01_profit_witness.tau": "# witness\n"}

// sample returns a resource that uses much of the API.
func sample() *v1alpha1.TauDaemon {
	//nolint:lll // a raw string can't be wrapped
	return configtest.Resource(`
metadata: {name: eth-usd, namespace: trading, uid: uid-1, generation: 1}
spec:
  tick: {interval: 1s}
  oracle:
    maxAge: 1.5s
    minQuorum: 2
    maxMoveBps: 300
    maxSkew: 2s
    sources:
    - name: kraken
      http: {url: "https://feed.test/price", headers: {X-Key: $(token)}, secretRef: {name: feed}, price: $.price, time: $.time}
    - name: pyth
      pyth: {url: "https://hermes.test", feed: ` + strings.Repeat("a1", 32) +
		`, updates: Stream, secretRef: {name: pyth}}
    - {name: recorded, replay: {series: sp500-daily, offset: 7}}
    - {name: walk, maxAge: 3s, simulated: {seed: 4, stepBps: 0}}
  economics: {tradeQuantity: "0.000000001", feeBpsBuy: 0, feeBpsSell: 26, burnShareBps: 1000, minProfit: "-1.5"}
  strategy: {signal: {bandBps: -5, trendWindow: 0}}
  risk: {maxPositionQuantity: "25", stopLossBps: 300, cooldownTicks: 0}
`)
}

func render(t *testing.T, td *v1alpha1.TauDaemon) *desired.Agent {
	t.Helper()
	agent, err := desired.Render(td, settings, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	return agent
}

func TestRenderedObjectsAreThoseOfTheGoldenFiles(t *testing.T) {
	td := sample()
	td.Spec.Pod.Tolerations = []corev1.Toleration{
		{Key: "spot", Operator: corev1.TolerationOpExists, TolerationSeconds: ptr.To(int64(5))},
	}
	td.Spec.Pod.NodeSelector = map[string]string{"disk": "nvme"}
	agent := render(t, td)
	set, err := desired.BuildStatefulSet(td, desired.ChildName(td.Name), agent.Template, 1)
	if err != nil {
		t.Fatal(err)
	}
	golden.Compare(t, "testdata/mounted.yaml", agent.ConfigMap.Data["agent.yaml"])
	for name, object := range map[string]any{
		"statefulset.yaml":    set,
		"role.yaml":           desired.BuildRole(td),
		"rolebinding.yaml":    desired.BuildRoleBinding(td),
		"serviceaccount.yaml": desired.BuildServiceAccount(td),
		"service.yaml":        desired.BuildService(td, desired.ChildName(td.Name), nil),
		"claim.yaml":          desired.BuildVolumeClaim(td, desired.ChildName(td.Name), nil),
		"lease.yaml":          desired.BuildLease(td, 30*time.Second, true),
		"networkpolicy.yaml": desired.BuildNetworkPolicy(td, agent.Addresses(),
			desired.Network{ScraperNamespace: "monitoring", APIPorts: []int32{6443}}, nil),
	} {
		encoded, err := yaml.Marshal(object)
		if err != nil {
			t.Fatal(err)
		}
		golden.Compare(t, "testdata/"+name, string(encoded))
	}
}

func TestLiveSettingsReachNeitherConfigMapNorTemplate(t *testing.T) {
	before := render(t, sample())
	for name, change := range map[string]func(*v1alpha1.TauDaemonSpec){
		"suspend":   func(s *v1alpha1.TauDaemonSpec) { s.Suspend = true },
		"log level": func(s *v1alpha1.TauDaemonSpec) { s.LogLevel = "debug" },
		"onStop":    func(s *v1alpha1.TauDaemonSpec) { s.OnStop = v1alpha1.StopFlatten },
		"volume size": func(s *v1alpha1.TauDaemonSpec) {
			s.Ledger.Volume.Size = resource.MustParse("20Gi")
		},
		"a derived value, written out": func(s *v1alpha1.TauDaemonSpec) { s.Lease.Duration = "30s" },
		"another spelling": func(s *v1alpha1.TauDaemonSpec) {
			s.Oracle.MaxAge = "1500ms"
			s.Risk.MaxPositionQuantity = "25.0"
		},
		"the name of the specs": func(s *v1alpha1.TauDaemonSpec) { s.Engine.Specs = &v1alpha1.SpecsSource{} },
		"retention":             func(s *v1alpha1.TauDaemonSpec) { s.Ledger.Retention = "24h" },
		"onDelete":              func(s *v1alpha1.TauDaemonSpec) { s.Ledger.Volume.OnDelete = v1alpha1.VolumeDelete },
	} {
		t.Run(name, func(t *testing.T) {
			td := sample()
			change(&td.Spec)
			after := render(t, td)
			if after.Template.Digest != before.Template.Digest || *after.ConfigMap.Name != *before.ConfigMap.Name {
				t.Errorf("expected template %s and ConfigMap %s, found %s and %s",
					before.Template.Digest, *before.ConfigMap.Name, after.Template.Digest, *after.ConfigMap.Name)
			}
		})
	}
}

func TestMountedManifestOmitsTheOperatorsSettings(t *testing.T) {
	mounted := func(td *v1alpha1.TauDaemon) string { return render(t, td).ConfigMap.Data["agent.yaml"] }
	dryRun := func() *v1alpha1.TauDaemon {
		td := fromSample(t, onKraken)
		td.Spec.Mode = v1alpha1.ModePaper
		td.Spec.Strategy = &v1alpha1.StrategySpec{Every: 1, Program: &v1alpha1.ProgramStrategy{Image: "a"}}
		return td
	}
	td := dryRun()
	td.Generation = 7
	td.ResourceVersion = "7"
	td.UID = "another"
	td.Status.Operator = "another"
	td.Labels = map[string]string{"a": "b"}
	td.Annotations = map[string]string{"a": "b"}
	td.Spec.Pod.NodeSelector = map[string]string{"disk": "nvme"}
	td.Spec.Venue.Kraken.URL = "https://kraken.test"
	td.Spec.Strategy.Program.Env = []v1alpha1.EnvVar{{Name: "MODEL_KEY", Value: "pasted"}}
	want := mounted(dryRun())
	got := mounted(td)
	if got != want || strings.Contains(got, "secretRef") {
		t.Errorf("expected the same file, without the venue's Secret:\n%s\nfound\n%s", want, got)
	}
}

func TestTemplateChangesWithDaemonAndPodSettings(t *testing.T) {
	before := render(t, sample())
	for name, change := range map[string]func(*v1alpha1.TauDaemonSpec){
		"economics":   func(s *v1alpha1.TauDaemonSpec) { s.Economics.FeeBpsBuy = ptr.To(int32(1)) },
		"image":       func(s *v1alpha1.TauDaemonSpec) { s.Pod.Image = "registry.test/taud:2" },
		"annotations": func(s *v1alpha1.TauDaemonSpec) { s.Pod.Annotations = map[string]string{"a": "b"} },
		"resources": func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Resources.Limits = v1alpha1.ResourceList{"memory": "1Gi"}
		},
		"lease":         func(s *v1alpha1.TauDaemonSpec) { s.Lease.Duration = "31s" },
		"market":        func(s *v1alpha1.TauDaemonSpec) { s.Market = "ETH/USD" },
		"source's seed": func(s *v1alpha1.TauDaemonSpec) { s.Oracle.Sources[3].Simulated.Seed = 5 },
	} {
		t.Run(name, func(t *testing.T) {
			td := sample()
			change(&td.Spec)
			if after := render(t, td); after.Template.Digest == before.Template.Digest {
				t.Error("expected another template, found the same")
			}
		})
	}
}

func TestAnnotationOfTheUsersCannotPoseAsTheTemplateDigest(t *testing.T) {
	td := sample()
	td.Spec.Pod.Annotations = map[string]string{desired.AnnotationTemplateDigest: "forged"}
	got := render(t, td).Template.Apply.Annotations[desired.AnnotationTemplateDigest]
	if got == "forged" || len(got) != 64 {
		t.Errorf("expected a digest of 64 digits, found %q", got)
	}
}

func TestConfigurationThatTheDaemonWouldRefuseIsRefused(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*v1alpha1.TauDaemonSpec)
		want   string
	}{
		"quorum above the sources": {func(s *v1alpha1.TauDaemonSpec) { s.Oracle.MinQuorum = ptr.To(int32(5)) },
			"spec.oracle.minQuorum: must be at most"},
		"no trade quantity": {func(s *v1alpha1.TauDaemonSpec) { s.Economics.TradeQuantity = "0" },
			"spec.economics.tradeQuantity: must be above 0"},
		"decimal with an exponent": {func(s *v1alpha1.TauDaemonSpec) { s.Economics.MinProfit = "1e3" },
			"spec.economics.minProfit"},
		"Live without a venue": {func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive },
			"spec.mode: Live needs"},
		"a key that signs in a URL": {func(s *v1alpha1.TauDaemonSpec) {
			s.Oracle.Sources[0].HTTP.URL = "https://feed.test/$(private-key)"
		},
			"spec.oracle.sources[0].http.url"},
		"a lease for less than four ticks": {func(s *v1alpha1.TauDaemonSpec) {
			s.Tick.Interval = "5s"
			s.Lease.Duration = "15s"
		},
			"spec.lease.duration: must be at least four times tick.deadline (5s), got 15s"},
		"a URL without a host, with exchanges": {func(s *v1alpha1.TauDaemonSpec) {
			s.Market = "ETH/USD"
			s.Oracle.Exchanges = []v1alpha1.Exchange{v1alpha1.ExchangeBitstamp}
			s.Oracle.Sources[0].HTTP.URL = "http:///price"
		}, "spec.oracle.sources[0].http.url: must be"},
		"a proxy with a Secret": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Env = []v1alpha1.EnvVar{{Name: "HTTPS_PROXY", Value: "http://proxy.test:3128"}}
		}, "spec.pod.env: expected none in a pod with a Secret"},
		"a flag of taud": {func(s *v1alpha1.TauDaemonSpec) {
			s.Oracle = v1alpha1.OracleSpec{}
			s.Pod.Env = []v1alpha1.EnvVar{{Name: "TAUD_LEDGER_DIR", Value: "/tmp"}}
		}, "spec.pod.env: must not set TAUD_LEDGER_DIR"},
		"certificates with a Secret": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.CABundleRef = &v1alpha1.ConfigMapReference{Name: "ca"}
		},
			"spec.pod.caBundleRef: expected none"},
	} {
		t.Run(name, func(t *testing.T) {
			td := sample()
			test.change(&td.Spec)
			_, err := desired.Render(td, settings, tauSpecs, "")
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("expected an error that names %s, found %v", test.want, err)
			}
			if strings.Contains(fmt.Sprint(err), "agent.yaml") {
				t.Errorf("expected nothing about a file that users of the cluster never see, found %v", err)
			}
		})
	}
}

func TestApprovedTemplateIsTheOneThatWasBuilt(t *testing.T) {
	td := sample()
	want := render(t, td).Template
	set, err := desired.BuildStatefulSet(td, desired.ChildName(td.Name), want, 1)
	if err != nil {
		t.Fatal(err)
	}
	live := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: *set.Name, Annotations: set.Annotations}}
	got, err := desired.ApprovedTemplate(live)
	if err != nil {
		t.Fatal(err)
	}
	if got.Digest != want.Digest || got.ConfigMap != want.ConfigMap || got.Image != want.Image ||
		got.Ledger != want.Ledger {
		t.Errorf("expected %+v, found %+v", want, got)
	}
	wantJSON, _ := json.Marshal(want.Apply)
	gotJSON, _ := json.Marshal(got.Apply)
	if string(wantJSON) != string(gotJSON) {
		t.Errorf("expected template %s, found %s", wantJSON, gotJSON)
	}
}

func TestClaimNeverShrinksAndIsOwnedOnlyWithOnDeleteDelete(t *testing.T) {
	td := sample()
	live := &corev1.PersistentVolumeClaim{
		Spec: corev1.PersistentVolumeClaimSpec{Resources: corev1.VolumeResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("40Gi")}}},
	}
	claim := desired.BuildVolumeClaim(td, desired.ChildName(td.Name), live)
	if got := (*claim.Spec.Resources.Requests)[corev1.ResourceStorage]; got.String() != "40Gi" {
		t.Errorf("expected 40Gi, found %s", got.String())
	}
	td.Spec.Ledger.Volume.Size = resource.MustParse("80Gi")
	for phase, want := range map[corev1.PersistentVolumeClaimPhase]string{
		corev1.ClaimPending: "40Gi",
		corev1.ClaimBound:   "80Gi",
	} {
		live.Status.Phase = phase
		claim := desired.BuildVolumeClaim(td, live.Name, live)
		got := (*claim.Spec.Resources.Requests)[corev1.ResourceStorage]
		if got.String() != want {
			t.Errorf("%s claim: expected %s, found %s", phase, want, got.String())
		}
	}
	if len(claim.OwnerReferences) != 0 {
		t.Errorf("onDelete Retain: expected no owner, found %v", claim.OwnerReferences)
	}
	td.Spec.Ledger.Volume.OnDelete = v1alpha1.VolumeDelete
	got := desired.BuildVolumeClaim(td, "claim", nil).OwnerReferences
	if len(got) != 1 || *got[0].UID != td.UID {
		t.Errorf("onDelete Delete: expected the resource as owner, found %v", got)
	}
}

func TestRecreatedLeaseGoesOnFromTheEpochInStatus(t *testing.T) {
	td := sample()
	for epoch, transitions := range map[int64]int32{41: 41, 1 << 40: 1<<31 - 1} {
		td.Status.Daemon = &v1alpha1.DaemonStatus{Epoch: epoch}
		lease := desired.BuildLease(td, 1500*time.Millisecond, false)
		if got := *lease.Spec.LeaseTransitions; got != transitions {
			t.Errorf("epoch %d: expected %d transitions, found %d", epoch, transitions, got)
		}
		got := lease.Annotations[v1alpha1.AnnotationEpoch]
		want := strconv.FormatInt(epoch, 10)
		if got != want {
			t.Errorf("expected epoch %s, found %s", want, got)
		}
		if _, found := lease.Annotations[v1alpha1.AnnotationReleased]; found || *lease.Spec.LeaseDurationSeconds != 2 {
			t.Errorf("expected no release mark and 2 s, found %+v", lease)
		}
	}
}

func TestClaimThatHeldALiveLedgerNeverGetsAnOwner(t *testing.T) {
	td := sample()
	td.Spec.Ledger.Volume.OnDelete = v1alpha1.VolumeDelete
	td.Spec.Mode = v1alpha1.ModeLive
	live := desired.BuildVolumeClaim(td, desired.ChildName(td.Name), nil)
	if len(live.OwnerReferences) != 0 {
		t.Errorf("Live: expected no owner, found %v", live.OwnerReferences)
	}
	// A resource on paper takes the volume over.
	td.Spec.Mode = v1alpha1.ModePaper
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Annotations: live.Annotations}}
	got := desired.BuildVolumeClaim(td, desired.ChildName(td.Name), claim)
	if len(got.OwnerReferences) != 0 || got.Annotations[desired.AnnotationHeldLive] == "" {
		t.Errorf("Paper after Live: expected no owner and the mark, found %+v", got)
	}
}

func TestNoChildCarriesTheLabelByWhichArgoCDTakesObjectsForItsOwn(t *testing.T) {
	if got, found := desired.Labels("eth-usd")["app.kubernetes.io/instance"]; found {
		t.Errorf("expected no label app.kubernetes.io/instance, found %q", got)
	}
}
