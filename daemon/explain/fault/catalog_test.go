package fault

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestEveryCodeHasARow reads the codes from the source, so that a new one can't be left out. The tests of
// packages explain and report do the same for the blocks, the anomalies and the checks.
func TestEveryCodeHasARow(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	found := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`(Code|HaltReason) = "(\w+)"`).FindAllStringSubmatch(string(source), -1) {
			found++
			row := Of(m[2])
			if m[1] == "HaltReason" {
				row = OfHalt(m[2])
			}
			if row.Cause == "" {
				t.Errorf("expected a row for %s, found none", m[2])
			}
		}
	}
	if found < 70 {
		t.Errorf("expected at least 70 codes, found %d", found)
	}
}

func TestNoCodeHasTwoRows(t *testing.T) {
	if rows := len(problems) + len(blocks) + len(warnings) + len(anomalies) + len(podStates); rows != len(catalog) {
		t.Errorf("expected %d rows, found %d", len(catalog), rows)
	}
}

func TestRowsAreComplete(t *testing.T) {
	waits := regexp.MustCompile(`^wait|by itself|resumes`)
	for code, row := range catalog {
		if row.Consequence.Clause == "" || row.Cause == "" || row.Remedy == "" {
			t.Errorf("%s: expected a consequence, a cause and a remedy, found %+v", code, row)
		}
		if row.Ends == ByUser && waits.MatchString(row.Remedy) {
			t.Errorf("%s: expected a step for the user, found %q", code, row.Remedy)
		}
		if strings.HasSuffix(row.Cause, ".") || strings.HasSuffix(row.Remedy, ".") {
			t.Errorf("%s: expected clauses, found %q", code, row.Message(""))
		}
		if Of(Subject(code)).Cause == "" || Of(Subject(code)).SameAs != "" {
			t.Errorf("%s: expected SameAs to name a row without another name, found %s", code, row.SameAs)
		}
		for _, effect := range row.Explains {
			if Of(effect).Cause == "" || Subject(effect) != effect || Covers(effect, code) {
				t.Errorf("%s: expected to explain the usual name of a lesser fault, found %s", code, effect)
			}
		}
	}
}

// TestCauseStopsTheHeartbeatInPlaceOfItsSymptom matters because a report lists only the cause. Slowness is
// the exception, because a sale that it delays for long is listed too.
func TestEveryProblemThatEndangersAPositionPages(t *testing.T) {
	for code, row := range problems {
		tolerated := code == VenueSlow || code == "StalePrices"
		if want := row.Consequence.Endangers && !tolerated; row.Pages() != want {
			t.Errorf("%s: want a page %t, got the opposite", code, want)
		}
	}
	if !Of(VenueUnreachable).Pages() || !Of(BalanceLow).Pages() {
		t.Error("want a page for unknown balances and for missing coins, got none")
	}
}

func TestCauseStopsTheHeartbeatInPlaceOfItsSymptom(t *testing.T) {
	for code, row := range problems {
		for _, effect := range row.Explains {
			if problems[effect].Consequence.StopsHeartbeat && !row.Consequence.StopsHeartbeat && code != VenueSlow {
				t.Errorf("%s: expected it to stop the heartbeat, as %s does", code, effect)
			}
		}
	}
}

func TestUnknownFaultIsAnnouncedAndHidesNothing(t *testing.T) {
	row := Of("SomethingNew")
	if row.Notify == Never || row.Block == Trade || row.Ends == ByItself || Covers("SomethingNew", ExitPending) {
		t.Errorf("expected an alarm, found %+v", row)
	}
}
