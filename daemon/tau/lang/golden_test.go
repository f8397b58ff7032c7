package lang_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// TestErrorsReadAsRecorded compares the messages about testdata/errors/*.tau with the .txt file
// next to each.
func TestErrorsReadAsRecorded(t *testing.T) {
	files, err := filepath.Glob("testdata/errors/*.tau")
	if err != nil || len(files) == 0 {
		t.Fatalf("expected specs in testdata/errors, found %d: %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".tau"), func(t *testing.T) {
			src, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			_, err = lang.Load(filepath.Base(file), src)
			if err == nil {
				t.Fatal("expected the spec to be refused, it was accepted")
			}
			golden.Compare(t, strings.TrimSuffix(file, ".tau")+".txt", err.Error()+"\n")
		})
	}
}

// TestPrintedSpecsAreAsRecorded compares the printed form of testdata/cases/*/spec.tau with
// printed.tau.
func TestPrintedSpecsAreAsRecorded(t *testing.T) {
	files, _ := filepath.Glob("testdata/cases/*/spec.tau")
	if len(files) == 0 {
		t.Fatal("expected specs in testdata/cases, found none")
	}
	for _, file := range files {
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := lang.Parse(file, src)
		if err != nil {
			t.Fatal(err)
		}
		golden.Compare(t, filepath.Join(filepath.Dir(file), "printed.tau"), s.String())
	}
}
