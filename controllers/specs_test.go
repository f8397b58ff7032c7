package controllers

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/specs"
)

// mySpecs writes the user's ConfigMap, with a kernel of that text.
func (w *world) mySpecs(kernel string) {
	w.t.Helper()
	cm := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: "my-specs"}}
	err := w.c.Get(w.ctx, client.ObjectKeyFromObject(cm), cm)
	w.must(client.IgnoreNotFound(err))
	cm.Data = map[string]string{"kernel.tau": kernel}
	if err != nil {
		w.must(w.c.Create(w.ctx, cm))
		return
	}
	w.must(w.c.Update(w.ctx, cm))
}

func (w *world) later(d time.Duration) { w.clock.SetTime(w.clock.Now().Add(d)) }

// mountedKernel returns the user's kernel in the ConfigMap that the template names, or "".
func (w *world) mountedKernel() string {
	w.t.Helper()
	template, err := desired.ApprovedTemplate(w.set())
	w.must(err)
	cm := &corev1.ConfigMap{}
	w.must(w.c.Get(w.ctx, w.key(template.ConfigMap), cm))
	return cm.Data["kernel.tau"]
}

func withMySpecs(s *v1alpha1.TauDaemonSpec) {
	s.Engine.Specs = &v1alpha1.SpecsSource{ConfigMapRef: v1alpha1.ConfigMapReference{Name: "my-specs"}}
}

func TestAgentWaitsForItsSpecsAndRunsThemWhenTheyAreThere(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(withMySpecs)
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInvalidConfig)
	if m := w.condition(v1alpha1.ConditionStalled).Message; !strings.Contains(m,
		"expected ConfigMap my-specs in namespace "+w.ns+", found none") {
		t.Errorf("expected a message that names the ConfigMap, found %q", m)
	}
	result, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
	w.must(err)
	if result.RequeueAfter != plan.FilesRetry {
		t.Errorf("expected another look after %s, found %s", plan.FilesRetry, result.RequeueAfter)
	}
	kernel := specs.Bundled()["v35_integrated.tau"]
	w.mySpecs(kernel)
	w.later(plan.FilesRetry)
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	if got := w.mountedKernel(); got != kernel {
		t.Errorf("expected the user's kernel in the pod's ConfigMap, found %q", got)
	}
}

func TestEditedSpecsRollThePodWithinAMinute(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kernel := specs.Bundled()["v35_integrated.tau"]
	w.mySpecs(kernel)
	pod := w.running(withMySpecs)
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("expected no write, found %v", wrote)
	}
	w.mySpecs(kernel + "# another\n")
	w.later(plan.FilesRefresh)
	w.settle()
	if got := w.mountedKernel(); got != kernel+"# another\n" {
		t.Errorf("expected the edited kernel, found %q", got)
	}
	if w.pod().UID == pod.UID && w.pod().DeletionTimestamp == nil {
		t.Error("expected the pod to be replaced, found it untouched")
	}
}

func TestBrokenSpecsNeverReachAPod(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	kernel := specs.Bundled()["v35_integrated.tau"]
	w.mySpecs(kernel)
	pod := w.running(withMySpecs)
	before := w.set().Spec.Template.Annotations[desired.AnnotationTemplateDigest]
	w.mySpecs("# mine\nnothing like Tau\n")
	w.later(plan.FilesRefresh)
	w.settle()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInvalidConfig)
	if m := w.condition(v1alpha1.ConditionStalled).Message; !strings.Contains(m, "my-specs/kernel.tau:2:") {
		t.Errorf("expected a message with file and line, found %q", m)
	}
	if got := w.pod(); got.UID != pod.UID || got.DeletionTimestamp != nil ||
		w.set().Spec.Template.Annotations[desired.AnnotationTemplateDigest] != before {
		t.Error("expected the approved pod and template, found them changed")
	}
	w.mySpecs(kernel)
	w.later(plan.FilesRetry)
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	if w.pod().UID != pod.UID {
		t.Error("reverted to what runs: expected the same pod, found another")
	}
}

// countedReads counts the live reads of the user's ConfigMap.
type countedReads struct {
	client.Reader
	n int
}

func (c *countedReads) Get(
	ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption,
) error {
	if key.Name == "my-specs" {
		c.n++
	}
	return c.Reader.Get(ctx, key, obj, opts...)
}

func TestSpecsAreReadOnceAMinuteHoweverOftenTheDaemonReports(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.mySpecs(specs.Bundled()["v35_integrated.tau"])
	pod := w.running(withMySpecs)
	reads := &countedReads{Reader: w.r.Live}
	w.r.Live = reads
	for range 6 {
		w.later(plan.FilesRefresh / 6)
		report := w.goodReport(pod)
		report.Tick += int64(w.clock.Now().Second()) + 1
		w.report(report)
		w.pass()
	}
	if reads.n != 1 {
		t.Errorf("expected 1 read in a minute of reports, found %d", reads.n)
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.LogLevel = "debug" })
	w.pass()
	if reads.n != 2 {
		t.Errorf("changed resource: expected a read at once, found %d in all", reads.n)
	}
}

func withTauImage(s *v1alpha1.TauDaemonSpec) {
	s.Engine.Type = v1alpha1.EngineBoth
	s.Engine.Tau = &v1alpha1.TauBinarySpec{Image: "registry.test/tau:1", Runs: v1alpha1.RunsAll}
}

func TestPodOfTheBinaryIsAdmittedAndAppliedOnlyOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ns := &corev1.Namespace{}
	w.must(w.c.Get(w.ctx, client.ObjectKey{Name: w.ns}, ns))
	ns.Labels["pod-security.kubernetes.io/enforce"] = "restricted"
	w.must(w.c.Update(w.ctx, ns))
	pod := w.running(withTauImage)
	image := false
	for _, v := range pod.Spec.Volumes {
		image = image || v.Image != nil && v.Image.Reference == "registry.test/tau:1"
	}
	if !image {
		t.Errorf("expected an image volume of the binary, found %+v", pod.Spec.Volumes)
	}
	w.restartOperator()
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("expected no write, found %v", wrote)
	}
}

// disableImageVolumes drops image volumes and their mounts from each StatefulSet that the operator
// applies, as an API server without the feature gate does. Since Kubernetes 1.36 the real gate
// can't be turned off.
func (w *world) disableImageVolumes() (enable func()) {
	var enabled atomic.Bool
	cfg := envtest.Config(w.t)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) {
			if enabled.Load() || req.Method != http.MethodPatch || !strings.Contains(req.URL.Path, "/statefulsets/") {
				return next.RoundTrip(req)
			}
			set := &applyapps.StatefulSetApplyConfiguration{}
			w.must(json.NewDecoder(req.Body).Decode(set))
			pod := set.Spec.Template.Spec
			i := slices.IndexFunc(pod.Volumes, func(v applycore.VolumeApplyConfiguration) bool {
				return v.Image != nil
			})
			if i >= 0 {
				name := *pod.Volumes[i].Name
				daemon := &pod.Containers[0]
				pod.Volumes = slices.Delete(pod.Volumes, i, i+1)
				daemon.VolumeMounts = slices.DeleteFunc(daemon.VolumeMounts,
					func(m applycore.VolumeMountApplyConfiguration) bool { return *m.Name == name })
			}
			body, err := json.Marshal(set)
			w.must(err)
			req = req.Clone(req.Context())
			req.Body = io.NopCloser(bytes.NewReader(body))
			req.ContentLength = int64(len(body))
			req.GetBody = nil
			return next.RoundTrip(req)
		})
	})
	c, err := client.NewWithWatch(cfg, client.Options{Scheme: w.c.Scheme(), Mapper: w.c.RESTMapper()})
	w.must(err)
	w.c = c
	w.restartOperator()
	return func() { enabled.Store(true) }
}

func (w *world) expectNoImageVolumes() {
	w.t.Helper()
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonInvalidConfig)
	m := w.condition(v1alpha1.ConditionStalled).Message
	if !strings.Contains(m, "ImageVolume") || !strings.Contains(m, "spec.engine.tau.claimName") {
		w.t.Errorf("expected a message that names the feature gate and claimName, found %q", m)
	}
}

func TestWithoutImageVolumesANewAgentStallsUntilTheClusterHasThem(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	enable := w.disableImageVolumes()
	w.create(withTauImage)
	w.settle()
	w.expectNoImageVolumes()
	if err := w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
		t.Errorf("expected no StatefulSet, found %v", err)
	}
	result, err := w.r.Reconcile(w.ctx, ctrlRequest(w))
	if err != nil || result.RequeueAfter != plan.ImageVolumeRetry {
		t.Errorf("expected a requeue after %s and no error, found %s and %v",
			plan.ImageVolumeRetry, result.RequeueAfter, err)
	}
	enable()
	w.later(plan.ImageVolumeRetry)
	w.settle()
	w.expectNo(v1alpha1.ConditionStalled)
	volumes := w.set().Spec.Template.Spec.Volumes
	if !slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return v.Image != nil }) {
		t.Errorf("expected an image volume, found %+v", volumes)
	}
}

func TestWithoutImageVolumesARunningPodStaysUntilAClaimIsNamed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.disableImageVolumes()
	w.running(nil)
	before := w.set().Generation
	w.edit(withTauImage)
	w.expectReplaced("with an image", false)
	w.expectNoImageVolumes()
	if orders, _ := w.commands(); orders.ReduceOnly || w.set().Generation != before {
		t.Errorf("expected the agent to keep trading with generation %d of its StatefulSet, found %+v and %d",
			before, orders, w.set().Generation)
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Engine.Tau = &v1alpha1.TauBinarySpec{ClaimName: "tau"} })
	w.expectReplaced("with a claim", true)
	w.expectNo(v1alpha1.ConditionStalled)
}
