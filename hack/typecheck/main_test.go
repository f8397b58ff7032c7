package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCheckFindsWhatOnlyAnotherPlatformLacks(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":     {Data: []byte("module example\ngo 1.27")},
		"a.go":       {Data: []byte("package a")},
		"a_linux.go": {Data: []byte("package a\nconst onlyLinux = 1")},
		"a_test.go":  {Data: []byte("package a\nfunc use() int { return onlyLinux }")},
	}); err != nil {
		t.Fatal(err)
	}
	c := newChecker()
	if err := c.check(dir, "linux/arm64"); err != nil {
		t.Errorf("expected no error for Linux, found %v", err)
	}
	if err := c.check(dir, "darwin/arm64"); err == nil || !strings.Contains(err.Error(), "undefined: onlyLinux") {
		t.Errorf("expected the test's use of onlyLinux to fail for macOS, found %v", err)
	}
}
