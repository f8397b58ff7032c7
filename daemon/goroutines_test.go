package daemon_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A bare goroutine's panic would end every agent of the process.
func TestAgentStartsGoroutinesOnlyThroughPackageTask(t *testing.T) {
	bare := regexp.MustCompile(`(?m)^\s*go \S+\(|sync\.WaitGroup|errgroup\.`)
	// These never run beside another agent: commands of their own, a pod's Lease, and fakes.
	exempt := regexp.MustCompile(`^(sys/task|cmd|internal/(backtest|prove|lease))/|^test/|_test\.go$`)
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || exempt.MatchString(path) {
			return err
		}
		text, err := os.ReadFile(path)
		if found := bare.Find(text); found != nil {
			t.Errorf("%s: want package task, found %q", path, strings.TrimSpace(string(found)))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
