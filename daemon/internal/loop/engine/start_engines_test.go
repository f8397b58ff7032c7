package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// TestPaperAgentsBinaryNeedsTheSandboxInAPod guards the live ledgers on the pod's volume. A binary
// that deleted one would reset its daily loss limit.
func TestPaperAgentsBinaryNeedsTheSandboxInAPod(t *testing.T) {
	for _, inPod := range []bool{false, true} {
		c := configtest.New(t, config.Machine{Admitted: inPod}, configtest.Simulated,
			"engine: {type: Both, tau: {image: tau}}")
		if got := options(c).Guard; got != inPod {
			t.Errorf("in a pod %t: want the sandbox required %[1]t, got %t", inPod, got)
		}
	}
}

func TestTrialFailsForABinaryThatCannotKeepUp(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		interval, start, tick time.Duration
		want                  string
	}{
		{250 * ms, 0, 249 * ms, "<nil>"},
		{250 * ms, 0, 250 * ms, "tick.interval is 250ms"},
		{time.Hour, 0, 750 * ms, "<nil>"},
		{time.Hour, 0, 751 * ms, "tick.deadline leaves it 750ms"},
		{250 * ms, 12_000 * ms, 200 * ms, "<nil>"},
		{250 * ms, 12_001 * ms, 200 * ms, "48s to catch up"},
	} {
		b := &binary{interval: c.interval}
		b.options.StepDeadline = time.Second
		b.options.StartDeadline = time.Minute
		if got := fmt.Sprint(b.keepsUp(Trial{Start: c.start, Tick: c.tick})); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestLaterAttemptDoesNotHideADisagreement(t *testing.T) {
	l := newLaunch(&binary{}, &history{}, core.Words{})
	l.cancel = func() {}
	l.started = &running{}
	l.disagreement = errors.New("engines disagree")
	if _, ok := l.take(engines{}); ok {
		t.Error("the binary took over before a tick recorded the disagreement")
	}
	if l.takeDisagreement() == nil {
		t.Error("want the disagreement, got none")
	}
	if _, ok := l.take(engines{}); !ok {
		t.Error("the binary did not take over after that")
	}
}

func TestBinaryIsNotStartedInAPodThatIsTooSmall(t *testing.T) {
	for settings, want := range map[config.Engine]string{
		{}:                       "<nil>",
		{MemoryLimit: 768 << 20}: "<nil>",
		{MemoryLimit: 767 << 20}: "needs at least 768Mi of memory, but the pod has only 767Mi",
		{MemoryLimit: 128 << 20, KernelOnly: true}: "<nil>",
		{MemoryLimit: 127 << 20, KernelOnly: true}: "needs at least 128Mi",
	} {
		b := &binary{settings: settings}
		if got := fmt.Sprint(b.checkMemory()); !strings.Contains(got, want) {
			t.Errorf("%+v: want %q, got %s", settings, want, got)
		}
	}
}
