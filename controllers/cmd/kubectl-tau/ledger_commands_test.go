package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestBackupThatFailsCanBeTriedAgain(t *testing.T) {
	t.Chdir(t.TempDir())
	td, archive := witnessed(t)
	backup := func(td *v1alpha1.TauDaemon, sent string) error {
		_, err := execute(t, *withPod(t, td, func(string) string { return sent }), "ledger", "backup", "eth", "copy/")
		return err
	}
	if err := backup(td, archive[:520]); err == nil || filesHere(t) != "" {
		t.Errorf("a broken download: expected an error and no folder, found %v and %q", err, filesHere(t))
	}

	other := td.DeepCopy()
	other.Status.Ledger.Head = strings.Repeat("0a", 32)
	err := backup(other, archive)
	evidence := filesHere(t)
	if err == nil || !strings.HasPrefix(evidence, "copy.unverified-") || !strings.Contains(err.Error(), evidence) {
		t.Errorf("another ledger: expected an error that names the kept copy, found %v and %q", err, evidence)
	}

	if err := backup(td, archive); err != nil || filesHere(t) != "copy "+evidence {
		t.Errorf("the next try: expected the folder copy, found %v and %q", err, filesHere(t))
	}
	if err := backup(td, archive); err == nil || !strings.Contains(err.Error(), "exists") {
		t.Errorf("a folder that exists: expected a refusal, found %v", err)
	}
}

func TestProofComesFromTheLedgerInThePod(t *testing.T) {
	p := withPod(t, quarantined(), func(command string) string { return command })
	expected := "/taud ledger prove " + desired.LedgerDir + "/paper 42"
	if out, err := execute(t, *p, "ledger", "prove", "eth", "42"); err != nil || out != expected {
		t.Errorf("expected the output of %q, found %q, %v", expected, out, err)
	}
}

func TestLedgerWithoutItsSignatureIsNotVerified(t *testing.T) {
	td, archive := witnessed(t)
	dir := t.TempDir()
	if err := errors.Join(unpack(strings.NewReader(archive), dir),
		os.Remove(filepath.Join(dir, "checkpoint"))); err != nil {
		t.Fatal(err)
	}
	var unsigned bytes.Buffer
	files := tar.NewWriter(&unsigned)
	if err := errors.Join(files.AddFS(os.DirFS(dir)), files.Close()); err != nil {
		t.Fatal(err)
	}
	keyless := td.DeepCopy()
	keyless.Status.Ledger.Key = ""
	for want, td := range map[string]*v1alpha1.TauDaemon{
		"no signature covers the 3 records": td,
		"knows of no ledger":                keyless,
	} {
		_, err := execute(t, *withPod(t, td, func(string) string { return unsigned.String() }), "ledger",
			"verify", "eth")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

// announcing returns the start of an archive with a file of that name and size.
func announcing(t testing.TB, name string, size int64) []byte {
	t.Helper()
	var archive bytes.Buffer
	if err := tar.NewWriter(&archive).WriteHeader(&tar.Header{Name: name, Size: size}); err != nil {
		t.Fatal(err)
	}
	return archive.Bytes()
}

func TestBackupCannotFillTheDisk(t *testing.T) {
	for _, archive := range [][]byte{
		announcing(t, "a", 1<<62),
		append(announcing(t, "a", 0), announcing(t, "b", maxArchive)...),
	} {
		err := unpack(bytes.NewReader(archive), t.TempDir())
		if err == nil || !strings.Contains(err.Error(), "at most 16 GiB") {
			t.Errorf("want an error about the size, got %v", err)
		}
	}
}

// FuzzBackup checks that an archive writes only into its folder, and that no records but the
// signed ones are accepted.
func FuzzBackup(f *testing.F) {
	td, archive := witnessed(f)
	for _, seed := range []string{
		archive, archive[:520], strings.Replace(archive, `"kind":"tick"`, `"kind":"step"`, 1),
	} {
		f.Add([]byte(seed))
	}
	f.Add(announcing(f, "../outside", 0))
	f.Add(announcing(f, "checkpoint", 0))
	f.Fuzz(func(t *testing.T, sent []byte) {
		parent := t.TempDir()
		dir := filepath.Join(parent, "copy")
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		_ = unpack(bytes.NewReader(sent), dir) // what was unpacked before an error is verified too
		if all, err := os.ReadDir(parent); err != nil || len(all) != 1 {
			t.Fatalf("want only the copy, got %v, %v", all, err)
		}
		want := td.Status.Ledger
		r, err := ledger.Verify(dir, ledger.VerifyOptions{Key: want.Key, Size: uint64(want.Size)})
		if err == nil && r.Head.Root.String() != want.Root {
			t.Fatalf("want the root %s or an error, got %s", want.Root, r.Head.Root)
		}
	})
}

func TestLedgerRestorePointsToItsProcedureWithoutACluster(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	_, err := execute(t, plugin{}, "ledger", "restore", "eth", "backup")
	const section = "docs/kubernetes/recovery.md#restore-a-backup-in-a-cluster"
	if err == nil || !strings.Contains(err.Error(), section) {
		t.Errorf("want an error that names %s, got %v", section, err)
	}
}
