package prove

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// reportWithout returns the report on an edited kernel that never reaches these events. The text is
// that of spec 07, because a comment counts in any of the nine.
func reportWithout(l Limits, text string, never ...string) *Report {
	r := &Report{Edited: []string{"kernel.tau"}, Limits: l, Never: never}
	r.Reached = slices.DeleteFunc(slices.Clone(everything), func(e string) bool { return slices.Contains(never, e) })
	r.findRemoved([SpecCount]core.Spec{contract.EntryAdapter: {Name: "07.tau", Text: text}})
	return r
}

func TestCommentAcceptsARemovedEvent(t *testing.T) {
	const burn, timeout = "a burn", "a sale by timeout"
	both := []string{timeout, burn}
	for _, c := range []struct {
		text    string
		removed []string
		note    string
	}{
		{"", both, ""},
		{"# accept: never a burn", []string{timeout}, ""},
		{"\uFEFF#Accept :  NEVER a\u00a0Burn.\r\n\t## accept never a sale by timeout\r\n", nil, ""},
		{"o1[t] = i1[t] && # accept: never a burn", []string{timeout}, ""},
		{"# accept: never a sale by timeout, a burn", nil, ""},
		{"# accept: never a sale by timeout, never a burn,", nil, ""},
		{"# accept: never a sale by timeout # accept: never a burn", nil, ""},
		{"# # accept: never a burn", both, ""},
		{"# Don't accept: never a burn", both, ""},
		{"# Accept a burn only after a profit.", both, ""},
		{"\n# accept: never a brun", both, `07.tau:2: the comment has no effect: expected "accept: never" and the ` +
			`name of an event, such as "a burn", found "a brun"`},
		{"# accept: a burn", both, `found "accept: a burn"`},
		{"# accept: never a sale", both, `found "a sale"`},
		{"# accept: never a burn on Sundays", both, `found "a burn on sundays"`},
		{"# accept: never an auto quarantine", both, "07.tau:1: an Auto quarantine can still happen: remove"},
	} {
		r := reportWithout(defaults, c.text, both...)
		if diff := cmp.Diff(c.removed, r.Removed); diff != "" {
			t.Errorf("%q: removed (-want +got):\n%s", c.text, diff)
		}
		if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%q: expected the note %q, found %q", c.text, c.note, notes)
		}
	}
}

func TestPrintedCommentAcceptsItsEvent(t *testing.T) {
	for _, event := range eventNames {
		_, comment, _ := strings.Cut(reportWithout(defaults, "", event).ExplainRemoved(), "\n")
		r := reportWithout(defaults, comment, event)
		if comment != "# accept: never "+event || r.ExplainRemoved() != "" || len(r.Notes) > 0 {
			t.Errorf("%s: expected a comment that accepts it, found %q, and with it %+v", event, comment, r)
		}
	}
}

func TestEventThatTheSettingsRuleOutIsNotRemoved(t *testing.T) {
	r := reportWithout(Limits{MaxPositionTicks: 1, ManualRelease: true}, "",
		"a sale at the target", "a sale by a failure", "a sale by a stop", "a burn", "an Auto quarantine")
	if diff := cmp.Diff([]string{"a burn"}, r.Removed); diff != "" {
		t.Errorf("removed (-want +got):\n%s", diff)
	}
}

// Each of these kernels reaches every event of the report's list in a search with a holding limit of
// two ticks.
func TestKernelThatSellsEarlyOrRarelyBurnsFailsLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	race.Skip(t)
	t.Parallel()
	longHold := bundled(t, specs.KernelLongHold)
	longHold[kernelAt] = spec("kernel.tau", strings.Replace(longHold[kernelAt].Text,
		"oholding[t-1])' & ihold_expired[t]'", "oholding[t-1])' & ihold_expired[t]' & otimer_b1[t-1]'", 1))
	for name, c := range map[string]struct {
		set     [SpecCount]core.Spec
		removed string
	}{
		"V35 that sells after two ticks": {
			withEdit(t, contract.Kernel, "otimer_b0[t-1])'", "otimer_b0[t-1]')'"), "a sale by timeout",
		},
		"long hold that sells after two ticks": {longHold, "a sale by timeout"},
		"V35 that forgets its entry price": {
			withEdit(t, contract.Kernel, "ostate[t-1] & obuy_signal[t]'", "ostate[t-1] | obuy_signal[t]'"),
			"a burn after a hold of more than one tick",
		},
	} {
		r := prove(t, c.set, Limits{FailHoldTicks: 2, ClearTicks: 1, MaxPositionTicks: 12}, Options{})
		if diff := cmp.Diff([]string{c.removed}, r.Removed); diff != "" {
			t.Errorf("%s: removed (-want +got):\n%s\nrefuted: %v", name, diff, r.Refuted())
		}
	}
}
