package specs_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/specs"
)

// theoremAnswers has a letter for each statement of the file: ten theorems, and then the false claim.
const theoremAnswers = "TTTTTTTTTTF"

var (
	// statementForm allows a line break only after an operator, because Tau runs a line that is complete.
	statementForm = regexp.MustCompile(`^valid ((?:.* (?:&&|&|\|)\n)*.*) ->\n(.*) = 0$`)
	comments      = regexp.MustCompile(`(?m)^ *#.*\n?`)
	variable      = regexp.MustCompile(`[a-z]\w*`)
)

func readTheorems(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("kernel/theorems.repl")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTheoremsHoldForTheShippedKernels(t *testing.T) {
	if got := decideTheorems(t, readTheorems(t), specs.Bundled()); got != theoremAnswers {
		t.Errorf("expected %s, found %s, where ? marks an equation that is not the kernel's", theoremAnswers, got)
	}
}

func TestTheoremsFailAfterAnEdit(t *testing.T) {
	for _, c := range []struct{ file, old, edited, want string }{
		{"theorems", "obuy_signal & ononce_before =", "obuy_signal & ononce_before' =", "TTTFTTTTTTF"},
		{"theorems", "(oburn_event = oprofit)", "(oburn_event = 0)", "T?TTTTTTTTF"},
		{"v35_integrated.tau", " & ononce[t-1]'", "", "TT????TTTT?"},
		{"v35_long_hold.tau", "& ihold_expired[t]'", "", "TTTTTT????F"},
		{"v35_long_hold.tau", "= oprofit[t])", "= oprofit[t] | iprice[t])", "T?TTTTTTTTF"},
	} {
		files := specs.Bundled()
		files["theorems"] = readTheorems(t)
		files[c.file] = strings.Replace(files[c.file], c.old, c.edited, 1)
		if got := decideTheorems(t, files["theorems"], files); got != c.want {
			t.Errorf("%s with %q for %q: expected %s, found %s", c.file, c.edited, c.old, c.want, got)
		}
	}
}

func TestTheoremsAreConfirmedByTheRealBinary(t *testing.T) {
	binary := os.Getenv("TAUD_TAU_BINARY")
	if binary == "" {
		t.Skip("TAUD_TAU_BINARY names no Tau binary")
	}
	tau := exec.CommandContext(t.Context(), binary, "-c", "false", "-s", "false", "-b", "false")
	tau.Dir = t.TempDir() // for the history of its REPL
	tau.Stdin = strings.NewReader(readTheorems(t))
	out, err := tau.CombinedOutput()
	if err != nil || strings.Contains(string(out), "Error") {
		t.Fatalf("expected no error, found %v and %s", err, out)
	}
	var got []string
	for _, answer := range regexp.MustCompile(`(?m)^%\d+: (.*)`).FindAllStringSubmatch(string(out), -1) {
		got = append(got, answer[1])
	}
	if diff := cmp.Diff(strings.Split(theoremAnswers, ""), got); diff != "" {
		t.Errorf("answers (-want +got):\n%s", diff)
	}
}

// decideTheorems returns T or F for each statement, or ? if it assumes an equation that one of its
// kernels lacks. A line that begins with ## names the kernels of the statements below it.
func decideTheorems(t *testing.T, text string, files map[string]string) string {
	t.Helper()
	var answers []byte
	var kernels []string
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		if heading, found := strings.CutPrefix(paragraph, "## "); found {
			kernels = strings.Fields(heading)
		}
		command := strings.TrimSpace(comments.ReplaceAllString(paragraph, ""))
		switch parts := statementForm.FindStringSubmatch(command); {
		case command == "" || command == "set charvar off":
		case parts == nil || len(kernels) == 0:
			t.Fatalf("expected valid EQUATIONS -> TERM = 0 below the name of a kernel, found %s", command)
		case slices.ContainsFunc(kernels, func(name string) bool { return !hasEquations(files[name], parts[1]) }):
			answers = append(answers, '?')
		case canBeViolated(t, parts[1], parts[2]):
			answers = append(answers, 'F')
		default:
			answers = append(answers, 'T')
		}
	}
	return string(answers)
}

// hasEquations reports whether each of the equations is a whole clause of the kernel.
func hasEquations(kernel, equations string) bool {
	plain := strings.NewReplacer("[t]", "", "[t-1]", "_before", " ", "", "\n", "")
	_, formula, _ := strings.Cut(comments.ReplaceAllString(kernel, ""), "\nalways")
	clauses := strings.Split(plain.Replace(formula), "&&")
	for equation := range strings.SplitSeq(plain.Replace(equations), "&&") {
		if !slices.Contains(clauses, equation) {
			return false
		}
	}
	return true
}

// canBeViolated reports whether any bits satisfy the equations and make the violation 1. It tries all
// of them on a spec that has each variable as an input.
func canBeViolated(t *testing.T, equations, violation string) bool {
	t.Helper()
	variables := slices.Compact(slices.Sorted(slices.Values(variable.FindAllString(equations+" "+violation, -1))))
	var text []byte
	for _, name := range variables {
		text = fmt.Appendf(text, "i%s : sbf := in console.\n", name)
	}
	text = fmt.Appendf(text, "obad : sbf := out console.\nalways ((%s) ? (obad[t] = %s) : (obad[t] = 0)).",
		variable.ReplaceAllString(equations, "i${0}[t]"), variable.ReplaceAllString(violation, "i${0}[t]"))
	p, err := lang.Load("theorem", text)
	if err != nil {
		t.Fatal(err)
	}
	machine := newPacked(p)
	for bits := range uint64(1) << len(variables) {
		if machine.step(t, 0, bits) == 1 {
			return true
		}
	}
	return false
}
