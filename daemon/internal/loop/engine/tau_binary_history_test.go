package engine

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestHistoryBacksOffUntilTheBinaryHasRunForAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h history
		for i, step := range []struct {
			runs, backoff time.Duration
			repeated      bool
		}{
			{time.Hour, 50 * time.Millisecond, false},
			{time.Second, 100 * time.Millisecond, false},
			{time.Minute - 1, 200 * time.Millisecond, true},
			{time.Minute, 50 * time.Millisecond, false},
		} {
			h.noteStart("1.0")
			h.noteTick()
			time.Sleep(step.runs)
			h.noteFailure(errors.New("died"))
			if got := h.backoff(); got != step.backoff || (h.repeatedFailure() != nil) != step.repeated {
				t.Errorf("failure %d: want %+v, got %v and %v", i+1, step, got, h.repeatedFailure())
			}
		}
		for range 100 {
			h.noteFailure(errors.New("died"))
		}
		time.Sleep(time.Hour)
		if got := h.backoff(); got != 30*time.Second {
			t.Errorf("want at most 30s, got %v", got)
		}
		h.noteStart("1.0")
		if h.repeatedFailure() == nil {
			t.Error("want the failure while the binary has only just started, got none")
		}
		time.Sleep(time.Minute)
		if err := h.repeatedFailure(); err != nil {
			t.Errorf("want no failure after a minute, got %v", err)
		}
	})
}

func TestDescriptionNamesWhatEachEngineRuns(t *testing.T) {
	for settings, want := range map[config.Engine]string{
		{Type: config.EngineEmbedded}: "the embedded engine runs all nine specs",
		{Type: config.EngineTau}:      "Tau 0.7 runs all nine specs",
		{Type: config.EngineBoth}:     "Tau 0.7 runs all nine specs, and the embedded engine checks them",
		{Type: config.EngineTau, KernelOnly: true}: "Tau 0.7 runs the kernel, and the embedded engine runs " +
			"the other specs",
		{Type: config.EngineBoth, KernelOnly: true}: "Tau 0.7 runs the kernel, and the embedded engine checks it " +
			"and runs the other specs",
	} {
		s := &Set{binary: &binary{settings: settings}, history: &history{version: "Tau Language Framework version 0.7"}}
		if got := s.Description(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
