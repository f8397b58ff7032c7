package status

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestEarlierLossesStopOnlyALedgerThatNeverTraded(t *testing.T) {
	type earlier struct {
		agent, folder string
		note          desired.LossNote
	}
	for name, c := range map[string]struct {
		given func(*scene, *earlier)
		want  string
	}{
		"another name": {func(*scene, *earlier) {}, "old has lost 28.67 USD in total on ETH/USD"},
		"another market": {func(_ *scene, e *earlier) {
			e.agent = plantest.Name
			e.folder = "live-BTC-USD"
		}, "has lost"},
		"the same key": {func(_ *scene, e *earlier) { e.note.Account, e.note.Key = "other", "key" }, "has lost"},
		"a daily loss": {func(_ *scene, e *earlier) { e.note.InTotal, e.note.InDay = "", "3" },
			"in its last 24 hours"},
		"a pool without a market": {func(_ *scene, e *earlier) { e.note.Market = "" }, "in total. To continue"},
		"another account":         {func(_ *scene, e *earlier) { e.note.Account, e.note.Key = "other", "other" }, ""},
		"its own ledger":          {func(_ *scene, e *earlier) { e.agent = plantest.Name }, ""},
		"it holds":                {func(s *scene, _ *earlier) { s.Report.Position.Quantity = "2" }, ""},
		"it has traded":           {func(s *scene, _ *earlier) { s.Report.Position.RealizedPnL = "4" }, ""},
	} {
		s := plantest.New(t)
		s.Live()
		e := earlier{"old", "live-ETH-USD", desired.LossNote{
			Market: "ETH/USD", Account: desired.AccountDigest(s.TD), InTotal: "28.6712345",
		}}
		c.given(s, &e)
		var claim corev1.PersistentVolumeClaim
		claim.Name = desired.ChildName(e.agent)
		claim.Labels = desired.Labels(e.agent)
		claim.Annotations = map[string]string{desired.AnnotationLosses: desired.LossNotes{e.folder: e.note}.Encode()}
		o := s.Observed()
		o.APIKey.ID = "key"
		o.ObserveEarlierLosses([]corev1.PersistentVolumeClaim{claim, claim})
		p := plan.Decide(o)
		ready := meta.FindStatusCondition(Compute(o, p, Result{}).Conditions, v1alpha1.ConditionReady)
		plain.Check(t, ready.Message)
		blocked := c.want != ""
		if (ready.Reason == plan.ReasonEarlierLosses) != blocked || p.Commands.ReduceOnly != blocked ||
			blocked && strings.Count(ready.Message, c.want) != 1 {
			t.Errorf("%s: want %q, got %+v and %+v", name, c.want, ready, p.Commands)
		}
		if p.Replicas != 1 || p.Commands.Halt != "" {
			t.Errorf("%s: want a daemon that may sell, got %+v", name, p)
		}
	}
}

func TestLossNoteFollowsTheReportOfItsOwnLedger(t *testing.T) {
	const unchanged = "unchanged"
	for name, c := range map[string]struct {
		total, day string
		given      func(*plan.Observed)
		want       string
	}{
		"the same loss":      {total: "5", want: unchanged},
		"a larger loss":      {total: "6", day: "1", want: "6/1"},
		"a gain":             {total: "-2", day: "0", want: "/"},
		"only a daily loss":  {total: "-2", day: "1", want: "/1"},
		"an unknown loss":    {total: v1alpha1.QuantityUnknown, want: unchanged},
		"the account in use": {total: "6", given: func(o *plan.Observed) { o.AccountUser = "other" }, want: unchanged},
		"it waits for a new budget": {total: "6", want: unchanged,
			given: func(o *plan.Observed) { o.EarlierLosses = "another agent has lost" }},
		"a rejected ledger": {total: "0", want: unchanged,
			given: func(o *plan.Observed) { o.HeadState.Rejected = &v1alpha1.RejectedHead{} }},
	} {
		s := plantest.New(t)
		s.Live()
		s.Report.Losses = &v1alpha1.LossReport{LostInTotal: c.total, LostInDay: c.day}
		other := desired.LossNote{InTotal: "9"}
		s.Claim = &corev1.PersistentVolumeClaim{}
		s.Claim.Annotations = map[string]string{desired.AnnotationLosses: desired.LossNotes{
			"live-BTC-USD": other,
			"live-ETH-USD": {Market: "ETH/USD", Account: desired.AccountDigest(s.TD), Key: "key", InTotal: "5"},
		}.Encode()}
		o := s.Observed()
		if c.given != nil {
			c.given(o)
		}
		got := unchanged
		if text, due := plan.Decide(o).ClaimNotes[desired.AnnotationLosses]; due {
			s.Claim.Annotations[desired.AnnotationLosses] = text
			own := desired.LossNotesOf(s.Claim)["live-ETH-USD"]
			got = own.InTotal + "/" + own.InDay
		}
		if got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
		if diff := cmp.Diff(other, desired.LossNotesOf(s.Claim)["live-BTC-USD"]); diff != "" {
			t.Errorf("%s: the note of another market (-want +got):\n%s", name, diff)
		}
	}
}

func TestStallClaimsARunningPodOnlyIfItsDaemonCanAct(t *testing.T) {
	for name, c := range map[string]struct {
		given func(*plan.Observed)
		want  string
	}{
		"it has its Lease":   {func(*plan.Observed) {}, "keeps running unchanged"},
		"an orphaned Lease":  {func(o *plan.Observed) { o.Lease.OwnerReferences = nil }, "The daemon can't act"},
		"it lost that Lease": {func(o *plan.Observed) { o.ReportState.LeaseHeld = false }, ""},
	} {
		s := plantest.New(t)
		s.ChangeEconomics()
		o := s.Observed()
		c.given(o)
		got := keepsRunning(view{o: o, p: plan.Decide(o)})
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
