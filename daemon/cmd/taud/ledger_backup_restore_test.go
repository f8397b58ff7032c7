package main

import (
	"archive/tar"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestBackupOnStandardOutputIsAWholeLedger(t *testing.T) {
	dir := smallLedger(t)
	out := t.TempDir()
	code, stdout, stderr := runCLI(t, "ledger", "backup", dir, "-")
	if code != 0 {
		t.Fatalf("expected exit code 0, found %d: %s", code, stderr)
	}
	files := tar.NewReader(strings.NewReader(stdout))
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(files)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(out, header.Name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	found, err := ledger.Verify(out, ledger.VerifyOptions{})
	if err != nil || found.Head.Size != 300 {
		t.Errorf("expected 300 records that are whole, found %d, %v", found.Head.Size, err)
	}
}

// A temporary copy would fill the volume under the running daemon.
func TestBackupOnStandardOutputWritesNothingToTheVolume(t *testing.T) {
	dir := smallLedger(t)
	folders := []string{dir, filepath.Dir(dir)}
	longAgo := time.Unix(1_000_000_000, 0)
	for _, folder := range folders {
		if err := os.Chtimes(folder, longAgo, longAgo); err != nil {
			t.Fatal(err)
		}
	}
	if code, _, stderr := runCLI(t, "ledger", "backup", dir, "-"); code != 0 {
		t.Fatalf("expected exit code 0, found %d: %s", code, stderr)
	}
	for _, folder := range folders {
		if info, err := os.Stat(folder); err != nil || !info.ModTime().Equal(longAgo) {
			t.Errorf("expected %s to be unchanged, found it modified (%v)", folder, err)
		}
	}
}
