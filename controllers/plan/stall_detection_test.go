package plan_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// podStates are what the daemon's pod may be doing, by a letter for timeline.
var podStates = map[rune]func(*observed){
	'w': unchanged, // it works
	'-': together(withoutPod, withoutReport),
	'u': together(withoutReport, func(o *observed) { o.Pod.Status = corev1.PodStatus{Phase: corev1.PodPending} }),
	'c': together(withoutReport, waitsFor("CrashLoopBackOff")),
	'm': together(withoutReport, waitsFor("ContainerCreating")), // a Secret can't be mounted
	'p': together(withoutReport, waitsFor("ContainerCreating"), func(o *observed) { // the image is pulled
		o.Pod.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue},
		}
	}),
	'r': withoutReport, // it replays its ledger, or waits for the Lease
	'e': func(o *observed) {
		o.Pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "Evicted", Message: "low on disk."}
	},
	'i': together(withoutReport, waitsFor("PodInitializing"), func(o *observed) { // an injected container fails
		o.Pod.Status.InitContainerStatuses = containers{waitingFor("vault", "ImagePullBackOff")}
	}),
	'g': evictedGracefully,
	'd': together(evictedGracefully, func(o *observed) { o.Pod.DeletionTimestamp = &metav1.Time{} }),
	'b': func(o *observed) { o.ReportState.Report.OracleFresh = false }, // it is blind since its start
	'o': func(o *observed) { // its sources have an outage
		o.ReportState.Report.OracleFresh = false
		o.ReportState.Report.QuorumLost = true
	},
	's': staleReport,
}

// evictedGracefully gives the pod the status that a real kubelet reported for its ephemeral-storage limit.
func evictedGracefully(o *observed) {
	o.Pod.Spec.RestartPolicy = corev1.RestartPolicyAlways
	o.Pod.Status.Phase = corev1.PodSucceeded
	o.Pod.Status.ContainerStatuses[0] = plantest.Passed
}

func withoutReport(o *observed) { o.ReportState = plan.ReportState{Verdict: plan.ReportNone} }

func waitsFor(reason string) func(*observed) {
	return func(o *observed) {
		o.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
			Waiting: &corev1.ContainerStateWaiting{Reason: reason},
		}
	}
}

// timeline observes the daemon's pod every 30 s, in the states that the letters name. A | begins a new pod,
// and a + a new template. It returns S for each observation at which the agent is Stalled, and otherwise a dot.
func timeline(t *testing.T, letters string, noted v1alpha1.Stalls) (stalls string, last plan.Outage) {
	t.Helper()
	begin := plantest.New(t).Now
	now := begin
	born := begin
	pods := 0
	template := "first"
	for _, letter := range letters {
		switch letter {
		case '|':
			pods++
			born = now
		case '+':
			template += "+"
		}
		if podStates[letter] == nil {
			stalls += string(letter)
			continue
		}
		o := plantest.New(t).Observed()
		o.TauDaemon.Status.Stalls = noted
		o.Now = now
		o.Applied.Digest = template
		o.Pod.UID = types.UID(fmt.Sprint(pods))
		o.Pod.CreationTimestamp.Time = born
		o.Pod.Status.ContainerStatuses[0].State.Running.StartedAt.Time = born
		podStates[letter](o)
		if o.Pod != nil {
			o.Pod = plan.SlimPod(o.Pod)
		}
		o.Memory.Daemon = last
		o.ObserveOutages()
		last = o.Memory.Daemon
		stalls += map[bool]string{true: "S", false: "."}[last.Stalled]
		now = now.Add(30 * time.Second)
	}
	return stalls, last
}

func TestAgentIsStalledAfterTwoMinutesWithoutProgress(t *testing.T) {
	for name, c := range map[string]struct{ pod, want string }{
		"no pod":                       {"-----", "....S"},
		"no node, until one is added":  {"uuuuurw", "....S.."},
		"a Secret comes late":          {"mmmmmmw", "....SS."},
		"crashes":                      {"wccccc", ".....S"},
		"the causes take turns":        {"-uumc", "....S"},
		"never a price":                {"rbbbbbw", ".....S."},
		"an outage of the sources":     {"woooooooo", "........."},
		"an outage of the API server":  {"wssssssbw", "........."},
		"a slow pull and a long start": {"uuuppppppprrrrrrrbw", "..................."},
		"a pull without an end":        {strings.Repeat("p", 25), strings.Repeat(".", 24) + "S"},
		"a start without an end":       {strings.Repeat("r", 25), strings.Repeat(".", 24) + "S"},
		"one eviction, and a wait":     {"we|rrrrrrrrw", "..|........."},
		"evicted again and again":      {"we|we|we|we|we|www", "..|..|..|.S|SS|SS."},
		"evicted before each report":   {"e|re|re|re|r", ".|..|..|.S|S"},
		"evicted every few minutes":    {"e|wwwe|wwwe|wwwe|www", ".|....|....|....|..."},
		"three starts, and then well":  {"e|e|wwwwww", ".|.|......"},
		"an edit starts the clock":     {"ccccc+|ccccc", "....S+|....S"},
	} {
		if got, _ := timeline(t, c.pod, v1alpha1.Stalls{}); got != c.want {
			t.Errorf("%s: for the pod %q, want %q, got %q", name, c.pod, c.want, got)
		}
	}
}

func TestEvictionLoopKeepsItsCauseWhileTheNextPodRuns(t *testing.T) {
	for letters, want := range map[string]string{
		"e|e|w":   "pod eth-usd-taud-0 was evicted (low on disk)",
		"gd|gd|w": "pod eth-usd-taud-0 was evicted by its node",
	} {
		if _, outage := timeline(t, letters, v1alpha1.Stalls{}); !strings.Contains(outage.Loop(), want) {
			t.Errorf("%s: want a description with %q, got %q", letters, want, outage.Loop())
		}
	}
}

// An edit replaces a pod, so one more replacement makes three starts.
func TestPodThatCannotStartIsNotDescribedAsALoop(t *testing.T) {
	for letters, wantLoop := range map[string]bool{
		"w|w|i":     false,
		"w|w|uu":    true, // Each pod of an eviction loop is Pending for a moment.
		"w|w|uuu":   false,
		"w|w|uuu|u": true,
		"w|w|ccccc": true,
	} {
		if _, outage := timeline(t, letters, v1alpha1.Stalls{}); (outage.Loop() != "") != wantLoop {
			t.Errorf("%s: want a loop: %t, got %q", letters, wantLoop, outage.Loop())
		}
	}
}

func TestStallOutlastsARestartOfTheOperator(t *testing.T) {
	for noted, want := range map[v1alpha1.Stalls]string{
		{Daemon: "first"}:   "SS+.",
		{Daemon: "earlier"}: "..+.",
		{Strategy: "first"}: "..+.",
	} {
		if got, _ := timeline(t, "cc+c", noted); got != want {
			t.Errorf("with the notes %+v: want %q, got %q", noted, want, got)
		}
	}
}

func TestLeaseWaitEndsAfterTheTakeoverWait(t *testing.T) {
	setup := func(o *observed) {
		withoutReport(o)
		o.Pod.Status.ContainerStatuses[0].State.Running.StartedAt.Time = o.Now
		o.Lease.Spec.HolderIdentity = nil
		o.Lease.Spec.LeaseDurationSeconds = new(int32(300))
	}
	heldBy := func(holder string) func(*observed) {
		return func(o *observed) { o.Lease.Spec.HolderIdentity = &holder }
	}
	released := func(o *observed) { o.Lease.Annotations[v1alpha1.AnnotationReleased] = "4" }
	left := func(o *observed) time.Duration { return max(o.LeaseWaitEnds().Sub(o.Now), 0) }
	checkRows(t, setup, left, []row[time.Duration]{
		{"a first start", unchanged, 332 * time.Second},
		{"after a power cut", heldBy("earlier-pod/boot"), 332 * time.Second},
		{"an old mark of release", together(released, heldBy("earlier-pod/boot")), 332 * time.Second},
		{"a released Lease", released, 0},
		{"a restart of the container", heldBy("pod/boot"), 0},
		{"the container does not run", waitsFor("ContainerCreating"), 0},
		{"the daemon has reported", func(o *observed) { o.ReportState.Report = &v1alpha1.Report{} }, 0},
	})
}
