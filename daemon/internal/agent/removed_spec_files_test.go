package agent

import (
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/specs"
)

// editedInvariants differs from the bundled spec in more than a comment.
var editedInvariants = strings.Replace(specs.Bundled()[specs.InvariantPack], "(oall[t] = ", "(oall[t] = 1 & ", 1)

func TestForgottenSpecsDirKeepsEditedSpecs(t *testing.T) {
	t.Parallel()
	h := newFlatHolder(t, "mode: Paper") // A Live agent would wait for a proof.
	own := t.TempDir()
	put(t, own, specs.InvariantPack, editedInvariants)
	startWith := func(dir string) { h.change = func(c *config.Config) { c.Paths.SpecsRoot = dir } }
	startWith(own)
	h.expectPosition(3)
	startWith("")
	h.expectPosition(1)
	if strings.Contains(h.report.Problem("EditHeld").Message, newSpecs) {
		t.Errorf("want no switch to the bundled specs, got %v", h.report.Problems)
	}
	h.expectOnlyAnExit("restart with --specs-dir, because the agent last ran with your own files (" +
		specs.InvariantPack + ")")
	for _, dir := range []string{t.TempDir(), ""} {
		startWith(dir)
		if _, _, err := h.run(1, func() {}); err != nil {
			t.Errorf("with the folder %q: want a start, got %v", dir, err)
		}
	}
}

func TestStartWarnsOfAnEditedSpecThatIsBundledAgain(t *testing.T) {
	bundled := specs.Bundled()[specs.InvariantPack]
	for name, c := range map[string]struct {
		before, now string
		warns       bool
	}{
		"edit removed":    {editedInvariants, bundled, true},
		"comment removed": {bundled + "# mine", bundled, false},
		"edit changed":    {editedInvariants, strings.Replace(editedInvariants, "1 & ", "1 & 1 & ", 1), false},
		"first start":     {"", bundled, false},
	} {
		var warned bool
		d := &daemon{replayed: &replayedLedger{lastBoot: &core.Boot{}}}
		d.log = funcr.New(func(_, line string) {
			warned = strings.Contains(line, "your edit of mine.tau no longer applies")
		}, funcr.Options{})
		d.replayed.lastBoot.Specs[contract.InvariantMonitor] = core.Spec{Name: "mine.tau", Text: c.before}
		active := &settings{config: &config.Config{}}
		active.specs[contract.InvariantMonitor].Text = c.now
		d.warnOfRemovedFiles(active)
		if diff := cmp.Diff(c.warns, warned); diff != "" {
			t.Errorf("%s: a warning (-want +got):\n%s", name, diff)
		}
	}
}
