package policy_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/policy"
)

// TestPollerBacksOffWithJitterOnlyWhileReadsFail checks that the policy is read again within 10 s
// of a failed read.
func TestPollerBacksOffWithJitterOnlyWhileReadsFail(t *testing.T) {
	const s = time.Second
	// After a read that has timed out, the next one gets 10 s.
	want := map[string][]time.Duration{"refused": {5 * s, 9 * s, 5 * s}, "timed out": {8 * s, 10 * s, 5 * s}}
	for name, fail := range map[string]func(context.Context) error{
		"refused": func(context.Context) error { return errors.New("too many requests") },
		"timed out": func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		},
	} {
		gaps := gapsBetweenReads(t, "eth", fail)
		got := []time.Duration{
			slices.Min(gaps[:failures]).Truncate(time.Second),
			slices.Max(gaps[:failures]).Truncate(time.Second),
			gaps[failures],
		}
		if diff := cmp.Diff(want[name], got); diff != "" {
			t.Errorf("%s: the shortest gap, the longest gap and the gap after a success (-want +got):\n%s", name, diff)
		}
		if other := gapsBetweenReads(t, "btc", fail); other[0] == gaps[0] {
			t.Errorf("%s: expected two agents to try again at different times, found %v for both", name, gaps[0])
		}
	}
}

const failures = 100

// gapsBetweenReads runs the poller of a Live agent whose first reads fail, and returns the time
// from the start of each read to the start of the next.
func gapsBetweenReads(t *testing.T, name string, fail func(context.Context) error) (gaps []time.Duration) {
	t.Helper()
	agent := &v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive}}
	agent.Name = name
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
		defer cancel()
		last := time.Now()
		get := func(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
			gaps = append(gaps, time.Since(last))
			last = time.Now()
			if len(gaps) <= failures {
				return nil, fail(ctx)
			}
			return &v1alpha1.RiskPolicy{}, nil
		}
		policy.NewPoller(policy.Options{Get: get, Agent: agent, Now: func() time.Duration { return 0 }}).Run(ctx)
	})
	return gaps[1:]
}

func TestPolicyImposesNoStopThatLooksLikeAPercentage(t *testing.T) {
	agent := &v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive}}
	agent.Spec.Risk.StopLossBps = new(int32(300))
	type result struct{ Violated, Imposed, Hint bool }
	for bps, want := range map[int32]result{5: {true, false, true}, 50: {true, false, true}, 51: {true, true, false}} {
		found := &v1alpha1.RiskPolicy{}
		found.Spec.Limits.StopLossBps = &bps
		get := func(context.Context) (*v1alpha1.RiskPolicy, error) { return found, nil }
		p := policy.NewPoller(policy.Options{Get: get, Agent: agent, Now: func() time.Duration { return 0 }})
		p.Poll(t.Context())
		c := p.Latest()
		got := result{
			Violated: c.Policy.Verdict == "Violated",
			Imposed:  c.Policy.Limits.StopLossBps != nil,
			Hint:     strings.Contains(c.Violation, "basis points"),
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("a limit of %d (-want +got):\n%s", bps, diff)
		}
	}
}
