package notify

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestNoFaultGetsAnAllClearOrHidesWhileItLasts(t *testing.T) {
	blocked := func(code string, problems ...v1alpha1.Problem) v1alpha1.Report {
		return v1alpha1.Report{Blocks: []v1alpha1.Block{{Code: code, Kind: v1alpha1.BlockPause}}, Problems: problems}
	}
	listed := func(codes ...string) (r v1alpha1.Report) {
		for _, code := range codes {
			r.Problems = append(r.Problems, v1alpha1.Problem{Code: code})
		}
		return r
	}
	suspects := func(code string, r v1alpha1.Report) v1alpha1.Report {
		r.Suspected = []string{code}
		return r
	}
	ignores := func(bid string) v1alpha1.Report { return v1alpha1.Report{Mark: v1alpha1.MarkReport{IgnoredBid: bid}} }
	// Each report lasts for two minutes.
	for name, c := range map[string]struct {
		reports []v1alpha1.Report
		want    []string
	}{
		"a flatten during a pause": {
			[]v1alpha1.Report{blocked("Paused"), blocked("Flatten")},
			[]string{"problem Paused", "problem Flatten"},
		},
		"a wrong key during a quarantine": {
			[]v1alpha1.Report{
				blocked("Quarantined"), blocked("Quarantined", v1alpha1.Problem{Code: "AnotherAccount"}),
				blocked("Quarantined"),
			},
			[]string{"problem Quarantined", "problem AnotherAccount", "resolved AnotherAccount"},
		},
		"a low bid becomes unknown": {
			[]v1alpha1.Report{ignores("1"), ignores(v1alpha1.QuantityUnknown)},
			[]string{"problem BidBelowFloor"},
		},
		"a low bid recovers": {
			[]v1alpha1.Report{ignores("1"), ignores(v1alpha1.QuantityUnknown), {}},
			[]string{"problem BidBelowFloor", "resolved BidBelowFloor"},
		},
		"a slow exchange fails": {
			[]v1alpha1.Report{listed("VenueSlow"), listed("VenueUnavailable"), listed("VenueSlow"), {}},
			[]string{"problem VenueSlow", "problem VenueUnavailable", "resolved VenueUnavailable"},
		},
		"a receiver fails before the candles are missed": {
			[]v1alpha1.Report{suspects("NoCandles", listed("NotNotifying")), listed("NotNotifying", "NoCandles"), {}},
			[]string{"problem NoCandles", "resolved NoCandles"},
		},
		"a receiver still fails after a suspicion": {
			[]v1alpha1.Report{suspects("NoCandles", listed("NotNotifying")), listed("NotNotifying")},
			[]string{"problem NotNotifying"},
		},
		"a strategy fails at a slow exchange": {
			[]v1alpha1.Report{listed("VenueSlow"), listed("VenueSlow", "StrategyDown")},
			[]string{"problem VenueSlow", "problem StrategyDown"},
		},
	} {
		r := newRecorder(t)
		var got []string
		for second := 0; second < 120*len(c.reports); second += 5 {
			r.announceProblems(&c.reports[second/120], time.Unix(int64(second), 0))
			for _, m := range r.take() {
				got = append(got, string(m.Event)+" "+m.Reason)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestFurtherRefusedSignalIsAnnouncedAtMostTwiceAnHour(t *testing.T) {
	// All times are minutes.
	for name, c := range map[string]struct{ refused, want []int }{
		"one signal":     {[]int{0}, []int{0}},
		"a later signal": {[]int{0, 100}, []int{0, 100}},
		"a burst":        {[]int{0, 1, 2, 29, 31}, []int{0, 30, 60}},
	} {
		r := newRecorder(t)
		report := v1alpha1.Report{Problems: []v1alpha1.Problem{{Code: "SignalRefused"}}}
		var got []int
		for minute := range 200 {
			now := time.Unix(int64(60*minute), 0)
			if slices.Contains(c.refused, minute) {
				report.Problems[0].Since = metav1.NewTime(now)
			}
			r.announceProblems(&report, now)
			for range r.take() {
				got = append(got, minute)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
