package desired_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// withBinary returns the sample with the Tau binary from an image.
func withBinary() *v1alpha1.TauDaemon {
	td := sample()
	td.Spec.Tick = v1alpha1.TickSpec{Interval: "1m"}
	td.Spec.Engine = v1alpha1.EngineSpec{Type: v1alpha1.EngineBoth, Tau: &v1alpha1.TauBinarySpec{
		Image: "registry.test/tau:1", Path: "/usr/bin/tau", Protocol: v1alpha1.ProtocolSession, Runs: v1alpha1.RunsAll,
	}}
	return td
}

func TestPodOfTheBinaryIsThatOfTheGoldenFile(t *testing.T) {
	encoded, err := yaml.Marshal(render(t, withBinary()).Template.Apply)
	if err != nil {
		t.Fatal(err)
	}
	golden.Compare(t, "testdata/template-tau.yaml", string(encoded))
}

func TestDaemonIsToldWhereTheBinaryIsAndHowToUseIt(t *testing.T) {
	td := withBinary()
	c := configOf(t, render(t, td))
	if c.Engine.Type != configtest.EngineBoth || c.Engine.FileProtocol || c.Engine.KernelOnly ||
		c.Paths.TauBin != "/usr/bin/tau" || c.Paths.TauRoot != "/opt/tau" ||
		c.Engine.BinaryField != "spec.engine.tau.path" || c.Engine.RootField != "spec.engine.tau.image" {
		t.Errorf("found %+v %s", c.Engine, c.Paths.TauBin)
	}
	td.Spec.Engine = v1alpha1.EngineSpec{Type: v1alpha1.EngineTau, Tau: &v1alpha1.TauBinarySpec{
		ClaimName: "tau", Path: "/tau", Protocol: v1alpha1.ProtocolFile, Runs: v1alpha1.RunsKernel,
	}}
	c = configOf(t, render(t, td))
	if c.Engine.Type != configtest.EngineTau || !c.Engine.FileProtocol || !c.Engine.KernelOnly ||
		c.Paths.TauBin != "/tau" || c.Engine.RootField != "spec.engine.tau.claimName" {
		t.Errorf("found %+v %s", c.Engine, c.Paths.TauBin)
	}
	if c := configOf(t, render(t, sample())); c.Engine.Type != configtest.EngineEmbedded || c.Paths.TauBin != "" {
		t.Errorf("found %+v %s", c.Engine, c.Paths.TauBin)
	}
}

func TestBinaryOfAClaimIsMountedReadOnly(t *testing.T) {
	td := withBinary()
	td.Spec.Engine.Tau.Image = ""
	td.Spec.Engine.Tau.ClaimName = "tau"
	pod := render(t, td).Template.Apply.Spec
	found := false
	for _, v := range pod.Volumes {
		if c := v.PersistentVolumeClaim; c != nil && *c.ClaimName == "tau" {
			found = c.ReadOnly != nil && *c.ReadOnly
		}
		if v.Image != nil {
			t.Errorf("expected no image volume, found %+v", v.Image)
		}
	}
	if !found {
		t.Errorf("expected claim tau as a read-only volume, found %+v", pod.Volumes)
	}
}

func TestMemoryGrowsWithTheBinarysProcessesUnlessTheSpecNamesResources(t *testing.T) {
	for name, test := range map[string]struct {
		change          func(*v1alpha1.TauDaemonSpec)
		request, atMost string
	}{
		"embedded": {func(s *v1alpha1.TauDaemonSpec) { s.Engine = v1alpha1.EngineSpec{Type: v1alpha1.EngineEmbedded} },
			"64Mi", "128Mi"},
		"the kernel only": {func(s *v1alpha1.TauDaemonSpec) { s.Engine.Tau.Runs = v1alpha1.RunsKernel },
			"176Mi", "416Mi"},
		"all nine": {func(*v1alpha1.TauDaemonSpec) {}, "1072Mi", "1568Mi"},
		"named": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Resources.Requests = v1alpha1.ResourceList{corev1.ResourceMemory: "1Gi"}
		}, "1Gi", "1568Mi"},
		"a request above the default limit": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Resources.Requests = v1alpha1.ResourceList{corev1.ResourceMemory: "2Gi"}
		}, "2Gi", "2Gi"},
		"a limit below the default request": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Resources.Limits = v1alpha1.ResourceList{corev1.ResourceMemory: "1Gi"}
		}, "1Gi", "1Gi"},
		"only a CPU limit": {func(s *v1alpha1.TauDaemonSpec) {
			s.Pod.Resources.Limits = v1alpha1.ResourceList{corev1.ResourceCPU: "1"}
		}, "1072Mi", "1568Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			td := withBinary()
			test.change(&td.Spec)
			r := render(t, td).Template.Apply.Spec.Containers[0].Resources
			request := memory(r.Requests)
			atMost := memory(r.Limits)
			if request != test.request || atMost != test.atMost {
				t.Errorf("expected a request of %s and a limit of %s, found %s and %s",
					test.request, test.atMost, request, atMost)
			}
		})
	}
}

func TestDefaultsFitTheMeasuredBinary(t *testing.T) {
	td := withBinary()
	td.Spec.Engine.Tau.Protocol = v1alpha1.ProtocolFile
	agent := render(t, td)
	if cpu := agent.Template.Apply.Spec.Containers[0].Resources.Requests.Cpu().String(); cpu != "500m" {
		t.Errorf("expected a CPU request of 500m, found %s", cpu)
	}
	if c := configOf(t, agent); c.Tick.Deadline != 30*time.Second || c.Engine.StartDeadline != time.Minute {
		t.Errorf("expected 30s for a tick and 1m for a start, found %v and %v", c.Tick.Deadline, c.Engine.StartDeadline)
	}
}

func memory(list *corev1.ResourceList) string {
	if list == nil {
		return "0"
	}
	return list.Memory().String()
}

func TestTemplateChangesWithEngineSettings(t *testing.T) {
	before := render(t, withBinary())
	for name, change := range map[string]func(*v1alpha1.EngineSpec){
		"type":  func(e *v1alpha1.EngineSpec) { e.Type = v1alpha1.EngineTau },
		"image": func(e *v1alpha1.EngineSpec) { e.Tau.Image = "registry.test/tau:2" },
		"claim": func(e *v1alpha1.EngineSpec) {
			e.Tau.Image = ""
			e.Tau.ClaimName = "tau"
		},
		"path":     func(e *v1alpha1.EngineSpec) { e.Tau.Path = "/tau" },
		"protocol": func(e *v1alpha1.EngineSpec) { e.Tau.Protocol = v1alpha1.ProtocolFile },
		"runs":     func(e *v1alpha1.EngineSpec) { e.Tau.Runs = v1alpha1.RunsKernel },
		"embedded": func(e *v1alpha1.EngineSpec) { *e = v1alpha1.EngineSpec{Type: v1alpha1.EngineEmbedded} },
	} {
		t.Run(name, func(t *testing.T) {
			td := withBinary()
			change(&td.Spec.Engine)
			if render(t, td).Template.Digest == before.Template.Digest {
				t.Error("expected another template, found the same")
			}
		})
	}
}
