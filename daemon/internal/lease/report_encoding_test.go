package lease

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func reportOf(t *testing.T, l *coordinationv1.Lease) *v1alpha1.Report {
	t.Helper()
	s, ok := l.Annotations[v1alpha1.AnnotationReport]
	if !ok {
		return nil
	}
	var r v1alpha1.Report
	if err := json.Unmarshal([]byte(s), &r); err != nil {
		t.Fatalf("report %s: %v", s, err)
	}
	return &r
}

func TestEncodedReportFitsAndKeepsAllButItsMessage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		in := v1alpha1.Report{
			Version: 1, Phase: v1alpha1.PhaseHalted, Reason: "LedgerDamaged", Tick: 7,
			Message: strings.Repeat(rapid.StringN(0, 50, -1).Draw(t, "part"), rapid.IntRange(0, 400).Draw(t, "times")),
		}
		s, err := encode(in)
		if err != nil {
			t.Fatal(err)
		}
		if len(s) > v1alpha1.MaxReportBytes {
			t.Fatalf("%d bytes", len(s))
		}
		var out v1alpha1.Report
		if err := json.Unmarshal([]byte(s), &out); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
		if !utf8.ValidString(out.Message) {
			t.Fatalf("message cut within a character: %q", out.Message)
		}
		switch kept, cut := strings.CutSuffix(out.Message, "…"); {
		case len(in.Message) <= v1alpha1.MaxMessageBytes:
			if out.Message != strings.ToValidUTF8(in.Message, "\uFFFD") {
				t.Fatalf("message changed without need: %q", out.Message)
			}
		case !cut && out.Message != "", !strings.HasPrefix(in.Message, kept):
			t.Fatalf("expected a beginning of the message and …, found %q", out.Message)
		}
		out.Message = ""
		in.Message = ""
		if !reflect.DeepEqual(out, in) {
			t.Fatalf("got %+v, want %+v", out, in)
		}
	})
}

func TestEncodeRefusesWhatCannotBeCut(t *testing.T) {
	_, err := encode(v1alpha1.Report{Reason: strings.Repeat("r", v1alpha1.MaxReportBytes), Message: "m"})
	if err == nil || !strings.Contains(err.Error(), "at most 32768 bytes") {
		t.Errorf("got %v", err)
	}
}

func TestUrgent(t *testing.T) {
	base := v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Tick: 5, Healthy: true, OracleFresh: true,
		Position: v1alpha1.PositionReport{Quantity: "10"}}
	for _, c := range []struct {
		name   string
		change func(*v1alpha1.Report)
		want   bool
	}{
		{"a next tick is not", func(r *v1alpha1.Report) { r.Tick++; r.UnixMilli++ }, false},
		{"a fill is not", func(r *v1alpha1.Report) { r.Position.Quantity = "0" }, false},
		{"an open intent is not", func(r *v1alpha1.Report) { r.OpenIntent = true }, false},
		{"a longer ledger is not", func(r *v1alpha1.Report) { r.Ledger = &v1alpha1.LedgerReport{Size: 9} }, false},
		{"one more clean tick is not", func(r *v1alpha1.Report) { r.Quarantine.CleanTicks = 3 }, false},
		{"health is", func(r *v1alpha1.Report) { r.Healthy = false }, true},
		{"phase is", func(r *v1alpha1.Report) { r.Phase = v1alpha1.PhaseHalted }, true},
		{"quarantine is", func(r *v1alpha1.Report) { r.Quarantine.Active = true }, true},
		{"another incident is", func(r *v1alpha1.Report) { r.Quarantine.Incident = "i2" }, true},
		{"the need for a manual release is", func(r *v1alpha1.Report) { r.Quarantine.Release = v1alpha1.ReleaseManual },
			true},
		{"a command that was taken is", func(r *v1alpha1.Report) { r.Verb.Serial = 1 }, true},
		{"draining is", func(r *v1alpha1.Report) { r.Draining = true }, true},
		{"a pause is", func(r *v1alpha1.Report) {
			r.Blocks = []v1alpha1.Block{{Code: "Flatten", Kind: v1alpha1.BlockPause}}
		}, true},
		{"a limit is", func(r *v1alpha1.Report) {
			r.Blocks = []v1alpha1.Block{{Code: "MaxDailyLoss", Kind: v1alpha1.BlockLimit}}
		}, true},
		{"a cooldown is not", func(r *v1alpha1.Report) {
			r.Blocks = []v1alpha1.Block{{Code: "Cooldown", Kind: v1alpha1.BlockTrade}}
		}, false},
		{"an exchange stop is",
			func(r *v1alpha1.Report) { r.ExchangeStop = &v1alpha1.ExchangeStopReport{OrderID: "3f9c"} }, true},
		{"another ban on buys is", func(r *v1alpha1.Report) { r.BanSerial = 2 }, true},
		{"resting is", func(r *v1alpha1.Report) { r.ReduceOnly = true }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			next := base
			c.change(&next)
			if got := urgent(&base, next); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
	t.Run("a drained position that is flat is", func(t *testing.T) {
		a := base
		b := base
		a.Draining = true
		b.Draining = true
		b.Position.Quantity = "0"
		if !urgent(&a, b) {
			t.Error("got false")
		}
	})
	t.Run("a new position is, in mode Live only", func(t *testing.T) {
		flat := base
		flat.Position.Quantity = "0"
		onPaper := urgent(&flat, base)
		holding := base
		flat.Preflight = v1alpha1.PreflightPassed
		holding.Preflight = v1alpha1.PreflightPassed
		if live := urgent(&flat, holding); onPaper || !live {
			t.Errorf("got %v on paper and %v in mode Live", onPaper, live)
		}
	})
	t.Run("the first report is", func(t *testing.T) {
		if !urgent(nil, base) {
			t.Error("got false")
		}
	})
}

func FuzzCommands(f *testing.F) {
	f.Add(`{"verb":"7 resume q1","flatten":true}`)
	f.Add(`{}`)
	f.Add(`[`)
	f.Fuzz(func(t *testing.T, s string) {
		c, err := commandsOf(map[string]string{v1alpha1.AnnotationCommands: s})
		if err != nil && c != (v1alpha1.Commands{}) {
			t.Errorf("commands %+v came with an error", c)
		}
		if err == nil && !json.Valid([]byte(s)) {
			t.Errorf("%q was understood", s)
		}
	})
}

// A daemon halts if it can't decode the report that the version before it left on the Lease.
func TestReportReusesNoNameForAnotherType(t *testing.T) {
	const earlier = `{"version":1,"freshSources":"a, b","strategyDown":"missed 3"}`
	if err := json.Unmarshal([]byte(earlier), new(v1alpha1.Report)); err != nil {
		t.Error(err)
	}
}

func TestChangeOfProblemsIsUrgent(t *testing.T) {
	sent := &v1alpha1.Report{Problems: []v1alpha1.Problem{{Code: "ArchiveFailing"}}}
	for name, c := range map[string]struct {
		next []v1alpha1.Problem
		want bool
	}{
		"an end":            {nil, true},
		"a new one":         {[]v1alpha1.Problem{{Code: "ArchiveFailing"}, {Code: "NotListening"}}, true},
		"another code":      {[]v1alpha1.Problem{{Code: "DiskLow"}}, true},
		"the need of a fix": {[]v1alpha1.Problem{{Code: "ArchiveFailing", NeedsFix: true}}, true},
		"another detail":    {[]v1alpha1.Problem{{Code: "ArchiveFailing", Detail: "HTTP 502"}}, false},
	} {
		if got := urgent(sent, v1alpha1.Report{Problems: c.next}); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

// fullest returns a report in which each text and list has reached its limit. The decision and the
// texts of the lists repeat the given character.
func fullest(character string) v1alpha1.Report {
	const amount = "-123456789.123456789"
	text := strings.Repeat(character, v1alpha1.MaxTextBytes)
	long := strings.Repeat(character, v1alpha1.MaxLongTextBytes)
	plain := strings.Repeat("p", v1alpha1.MaxTextBytes)
	now := metav1.Unix(1_800_000_000, 0)
	r := longest()
	r.Message = strings.Repeat("m", v1alpha1.MaxMessageBytes)
	r.Halt = &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, Note: plain, EndsWith: v1alpha1.HaltEndsWithResume}
	r.Books = strings.Repeat(`"bbbbbb"`, v1alpha1.MaxBooksBytes/8)
	r.Decision = long
	r.Losses = &v1alpha1.LossReport{RoomBack: now}
	for _, each := range r.Losses.Amounts() {
		*each = amount
	}
	r.Engine = plain
	r.OutagePlan = plain
	r.LimitWarning = plain
	r.StrategyWarning = plain
	r.SecretWarning = long
	r.PreflightFindings = plain
	r.Verb.Response = plain
	r.Approval.Response = plain
	r.Sources.Faults = plain + plain
	r.Sources.Unquoted = plain
	r.Anomaly = &v1alpha1.AnomalyReport{Code: "OracleStale", Detail: plain}
	r.Archive = &v1alpha1.ArchiveReport{PendingSince: now, Error: plain}
	r.Policy = &v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyUnreadable, Message: plain}
	r.BuyRequest = &v1alpha1.BuyRequest{Quantity: amount, Price: amount, Expires: now, Reason: plain}
	r.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: plain[:36], Quantity: amount, Since: now, LastError: plain}
	r.ExchangeStop = &v1alpha1.ExchangeStopReport{Trigger: amount, Quantity: amount, OrderID: plain[:36]}
	r.Specs.RuleFiles = slices.Repeat([]v1alpha1.RuleFile{{Name: plain[:32], SHA256: plain[:64]}}, 12)
	r.SettingWarnings = slices.Repeat([]string{long}, v1alpha1.MaxSettingWarnings)

	// A block's message and detail share one limit. Only the two loss limits have a notice.
	block := v1alpha1.Block{Code: "PreflightNotPassed", Kind: v1alpha1.BlockLimit, Message: text, Remedy: text}
	r.Blocks = slices.Repeat([]v1alpha1.Block{block}, v1alpha1.MaxBlocks)
	r.Blocks[0].Notice = text
	r.Blocks[1].Notice = text
	problem := v1alpha1.Problem{Code: "EngineUnavailable", Since: now, Message: text, Detail: text, NeedsFix: true}
	r.Problems = slices.Repeat([]v1alpha1.Problem{problem}, v1alpha1.MaxProblems)
	r.Problems[0].Detail = long        // that of the Tau binary
	r.Problems[1].Detail = long + text // that of an unlisted market
	return r
}

func arrived(t *testing.T, sent v1alpha1.Report) (got v1alpha1.Report) {
	t.Helper()
	encoded, err := encode(sent)
	if err == nil {
		err = v1alpha1.CheckReportSize([]byte(encoded))
	}
	if err == nil {
		err = json.Unmarshal([]byte(encoded), &got)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d bytes", len(encoded))
	return got
}

func TestFullestReportArrivesWhole(t *testing.T) {
	if diff := cmp.Diff(fullest("t"), arrived(t, fullest("t"))); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
}

func TestOversizedReportLosesOnlyItsWarningsAndTheTextsOfItsLists(t *testing.T) {
	const escaped = "\x01" // six bytes in JSON
	want := fullest(escaped)
	want.SettingWarnings = nil
	want.SecretWarning = ""
	want.Blocks = slices.Repeat([]v1alpha1.Block{{Code: "PreflightNotPassed", Kind: v1alpha1.BlockLimit}}, 12)
	want.Problems = slices.Repeat([]v1alpha1.Problem{
		{Code: "EngineUnavailable", Since: metav1.Unix(1_800_000_000, 0), NeedsFix: true}}, 8)
	sent := fullest(escaped)
	if diff := cmp.Diff(want, arrived(t, sent)); diff != "" {
		t.Errorf("report (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(fullest(escaped), sent); diff != "" {
		t.Errorf("the daemon's own report (-want +got):\n%s", diff)
	}
}
