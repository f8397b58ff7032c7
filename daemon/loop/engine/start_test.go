package engine

import (
	"context"
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/hack/test/harness/configtest"
)

// TestAPaperAgentsBinaryNeedsTheSandboxInAPod guards the live ledgers on the pod's volume. A binary
// that deleted one would reset its daily loss limit.
func TestAPaperAgentsBinaryNeedsTheSandboxInAPod(t *testing.T) {
	for _, inPod := range []bool{false, true} {
		c := configtest.New(t, config.Machine{Admitted: inPod}, configtest.Simulated,
			"engine: {type: Both, tau: {image: tau}}")
		if got := options(c).Guard; got != inPod {
			t.Errorf("in a pod %t: want the sandbox required %[1]t, got %t", inPod, got)
		}
	}
}

func TestAnAttemptThatFallsTooFarBehindIsAborted(t *testing.T) {
	l := newLaunch(&binary{}, core.Words{})
	ctx, abort := context.WithCancelCause(t.Context())
	defer abort(nil)
	l.abort = abort
	for range maxBacklog {
		l.record(&inputs{}, core.Words{})
	}
	if err := context.Cause(ctx); err != nil {
		t.Fatalf("want room for %d ticks, got %v", maxBacklog, err)
	}
	l.record(&inputs{}, core.Words{})
	if err := context.Cause(ctx); !errors.Is(err, errBehind) {
		t.Errorf("want %v, got %v", errBehind, err)
	}
}

func TestALaterAttemptDoesNotHideADisagreement(t *testing.T) {
	l := newLaunch(&binary{}, core.Words{})
	l.cancel = func() {}
	l.started = &running{}
	l.disagreement = errors.New("engines disagree")
	if _, ok := l.take(); ok {
		t.Error("the binary took over before a tick recorded the disagreement")
	}
	if l.takeDisagreement() == nil {
		t.Error("want the disagreement, got none")
	}
	if _, ok := l.take(); !ok {
		t.Error("the binary did not take over after that")
	}
}
