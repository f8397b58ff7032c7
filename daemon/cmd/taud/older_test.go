package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// olderLedger was written by commit 61d8d7a, before boot records had a rules version. Its key was
// made for this test. It ends with an open position.
const olderLedger = "testdata/ledger-of-2026-12-17"

// ledgerFiles returns the contents of a ledger's files by name, without the lock file.
func ledgerFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for _, e := range entries {
		b, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			t.Fatal(err)
		}
		files[e.Name()] = string(b)
	}
	delete(files, "LOCK")
	return files
}

func TestALedgerFromBeforeTheBooksVerifiesButIsNeitherReplayedNorChanged(t *testing.T) {
	dir := folder(t)
	ledgerDir := ledgerOf(t, dir)
	if err := os.CopyFS(ledgerDir, os.DirFS(olderLedger)); err != nil {
		t.Fatal(err)
	}
	if code, out, stderr := command(t, "ledger", "verify", ledgerDir); code != 0 {
		t.Fatalf("verify: exit %d, %s%s", code, out, stderr)
	}
	if _, out, _ := command(t, "why", "--ledger", ledgerDir); !strings.Contains(out, "the position of 1 is held") {
		t.Errorf("expected the position to be held, found %s", out)
	}

	// Opening a ledger for writing would truncate this torn tail.
	const segment = "00000000000000000000.log"
	before := ledgerFiles(t, ledgerDir)
	before[segment] += `{"seq":47`
	if err := os.WriteFile(filepath.Join(ledgerDir, segment), []byte(before[segment]), 0o600); err != nil {
		t.Fatal(err)
	}
	const want = "rules version 0"
	for _, args := range [][]string{{"replay", ledgerDir}, {"run", "--config", filepath.Join(dir, "agent.yaml")}} {
		// Exit code 1 would report tampering.
		if code, out, stderr := command(t, args...); code != 2 || !strings.Contains(out+stderr, want) {
			t.Fatalf("%s: expected exit 2 and %q, found exit %d, %s%s", args[0], want, code, out, stderr)
		}
		if after := ledgerFiles(t, ledgerDir); !maps.Equal(before, after) {
			t.Errorf("%s changed the ledger, which now has the files %q", args[0], slices.Sorted(maps.Keys(after)))
		}
	}
}

func TestADamagedBootRecordIsNotTakenForOtherRules(t *testing.T) {
	dir := t.TempDir()
	files := ledgerFiles(t, olderLedger)
	const segment = "00000000000000000000.log"
	files[segment] = strings.Replace(files[segment], `"params"`, `"paramr"`, 1) // one bit
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if code, out, stderr := command(t, "replay", dir); code != 1 || strings.Contains(stderr, "rules version") {
		t.Errorf("expected exit 1 for corruption, found exit %d, %s%s", code, out, stderr)
	}
}
