package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
)

func TestReplayListsTheRuleFilesOfEachPeriod(t *testing.T) {
	first := twoLosses()
	edited := "# Größe <&>\r\n" + first + "\n\n"
	a := agenttest.New(t, inlineRule(twoLosses("24h", "1h")))
	for _, text := range []string{"", first, first, edited, ""} {
		a.Machine.SpecsDir = t.TempDir()
		if text != "" {
			a.Must(os.WriteFile(filepath.Join(a.Machine.SpecsDir, "mine.tau"), []byte(text), 0o600))
		}
		a.Start()
		a.Stop()
	}
	want := fmt.Sprintf(`records 0 to 2 were written without custom rule files
records 3 to 8 had these rule files:
  %x  mine.tau (added)
records 9 to 11 had these rule files:
  %x  mine.tau (edited)
records 12 to 14 were written without custom rule files
  mine.tau was removed
`, sha256.Sum256([]byte(first)), sha256.Sum256([]byte(edited)))
	if _, out, stderr := command(t, "replay", a.Dir); !strings.Contains(out, want) {
		t.Errorf("expected\n%sfound\n%s%s", want, out, stderr)
	}
}
