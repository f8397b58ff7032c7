package ledger

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// backUpWithTar returns a new folder into which the system's tar has unpacked a BackupTar.
func backUpWithTar(t *testing.T, dir string) string {
	t.Helper()
	var archive bytes.Buffer
	if err := BackupTar(dir, &archive); err != nil {
		t.Fatal(err)
	}
	out := t.TempDir()
	unpack := exec.CommandContext(t.Context(), tier.Program(t, "tar"), "-xf", "-", "-C", out)
	unpack.Stdin = &archive
	if said, err := unpack.CombinedOutput(); err != nil || len(said) > 0 {
		t.Fatalf("tar: %v: %s", err, said)
	}
	if exists(filepath.Join(out, keyName)) {
		t.Fatal("the signing key is in the archive")
	}
	return out
}

func TestBackupOfARunningLedgerIsWholeAndARestoreIsAnotherLineage(t *testing.T) {
	tier.Program(t, "tar") // A later skip would leave the writer running.
	dir := t.TempDir()
	l, _ := open(t, dir, Options{SegmentBytes: 10_000})
	fill(t, l, 40)
	// Commits go on while copies are taken.
	stop := make(chan struct{})
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for n := 41; ; n++ {
			select {
			case <-stop:
				return
			default:
				fill(t, l, n)
			}
		}
	}()
	var copies []string
	for range 8 {
		least := l.Head()
		out := filepath.Join(t.TempDir(), "copy")
		result, err := Backup(dir, out, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Verify(out, VerifyOptions{Known: least}); err != nil || result.Head.Size < least.Size {
			t.Fatalf("the copy has %d records of %d: %v", result.Head.Size, least.Size, err)
		}
		if exists(filepath.Join(out, keyName)) {
			t.Fatal("the signing key is in the copy")
		}
		copies = append(copies, out)
		if _, err := Verify(backUpWithTar(t, dir), VerifyOptions{Known: least, Key: result.Key}); err != nil {
			t.Fatalf("the tar archive: %v", err)
		}
	}
	close(stop)
	<-ended
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	original, err := Verify(dir, VerifyOptions{})
	if err != nil {
		t.Fatal(err)
	}

	origins := map[string]bool{original.Origin: true}
	for range 2 {
		back := filepath.Join(t.TempDir(), "back")
		founded, head, err := Restore(copies[0], back, testMs, nil)
		if err != nil {
			t.Fatal(err)
		}
		if founded.Origin != original.Origin || head.Size != founded.Size+1 {
			t.Fatalf("%+v, head %+v", founded, head)
		}
		result, err := Verify(back, VerifyOptions{
			Known: Head{Size: founded.Size, Root: founded.Root, Leaf: founded.Leaf},
		})
		if err != nil || result.Checkpoint == nil {
			t.Fatalf("expected a whole restored ledger with a checkpoint, found %+v, %v", result, err)
		}
		if origins[result.Origin] {
			t.Fatal("two lineages have one origin")
		}
		origins[result.Origin] = true
		if _, err := Verify(back, VerifyOptions{Key: original.Key}); !errors.As(err, new(*SignatureError)) {
			t.Errorf("it passes under the original's key: %v", err)
		}
		if _, err := Verify(back, VerifyOptions{Known: original.Head}); !errors.As(err, new(*CorruptionError)) {
			t.Errorf("it passes as the original: %v", err)
		}
		again, recovery := open(t, back, Options{SegmentBytes: 2000, sealing: sealInLine})
		if recovery.Head != head || recovery.Origin != result.Origin {
			t.Fatalf("expected head %+v and origin %s, found %+v", head, result.Origin, recovery)
		}
		fill(t, again, int(head.Size)+30)
		again.Close()
		if after, err := Verify(back, VerifyOptions{Known: head}); err != nil || after.Origin != result.Origin {
			t.Fatalf("going on: %+v, %v", after, err)
		}
	}
}

func TestRestoredLedgerTakesThePlaceOfAnotherWhichIsKept(t *testing.T) {
	from := t.TempDir()
	volume := filepath.Join(t.TempDir(), "fresh")
	dir := filepath.Join(volume, "ledger")
	l, _ := open(t, from, Options{})
	fill(t, l, 10)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	_, first, old, err := Replace(from, dir, testMs, nil)
	if err != nil || old != "" {
		t.Fatalf("expected a ledger on a fresh volume, found %q, %v", old, err)
	}

	l, _ = open(t, dir, Options{})
	if _, _, _, err := Replace(from, dir, testMs, nil); !errors.As(err, new(*LockedError)) {
		t.Errorf("expected an open ledger to be refused, found %v", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if _, _, _, err := Replace(filepath.Join(volume, "no backup"), dir, testMs, nil); err == nil {
		t.Error("expected an error without a backup, found none")
	}
	if result, err := Verify(dir, VerifyOptions{}); err != nil || result.Head != first {
		t.Errorf("expected the ledger as it was, with the head %+v, found %+v, %v", first, result.Head, err)
	}

	_, second, old, err := Replace(from, dir, testMs, nil)
	if err != nil {
		t.Fatal(err)
	}
	for folder, head := range map[string]Head{dir: second, old: first} {
		if result, err := Verify(folder, VerifyOptions{}); err != nil || result.Head != head {
			t.Errorf("%s: expected the head %+v, found %+v, %v", folder, head, result.Head, err)
		}
	}
	if _, _, _, err := Replace(from, volume, testMs, nil); err == nil ||
		!strings.Contains(err.Error(), "expected a ledger, an empty folder") {
		t.Errorf("expected a folder with other files to be refused, found %v", err)
	}
	if left, err := os.ReadDir(volume); err != nil || len(left) != 2 {
		t.Errorf("expected the two ledgers alone, found %v, %v", left, err)
	}
}

func TestBackupTarSendsNothingOfADamagedLedger(t *testing.T) {
	dir := t.TempDir()
	l, _ := open(t, dir, Options{})
	fill(t, l, 10)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, segmentName(0))
	records, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	records[len(records)/2] ^= 1
	if err := os.WriteFile(path, records, 0o600); err != nil {
		t.Fatal(err)
	}
	var archive bytes.Buffer
	if err := BackupTar(dir, &archive); !errors.As(err, new(*CorruptionError)) || archive.Len() > 0 {
		t.Errorf("expected a CorruptionError and no output, found %v and %d bytes", err, archive.Len())
	}
}

func TestBackupNamesAMissingFolder(t *testing.T) {
	dir := t.TempDir()
	l, _ := open(t, dir, Options{})
	defer l.Close()
	fill(t, l, 3)
	missing := filepath.Join(t.TempDir(), "missing")
	_, err := Backup(dir, filepath.Join(missing, "copy"), nil)
	if want := "the folder " + missing + " does not exist"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("expected %q, found %v", want, err)
	}
}

func TestBackupTarThatIsCutOffFailsToVerify(t *testing.T) {
	dir := t.TempDir()
	l, _ := open(t, dir, Options{})
	fill(t, l, 30)
	if err := l.writeCheckpoint(0); err != nil {
		t.Fatal(err)
	}
	fill(t, l, 60) // No signature covers these records.
	var archive bytes.Buffer
	if err := errors.Join(BackupTar(dir, &archive), l.Close()); err != nil {
		t.Fatal(err)
	}
	lastRecord := bytes.LastIndex(archive.Bytes(), []byte(`"seq":`))
	for size := 0; size < lastRecord; size += 512 {
		out := t.TempDir()
		unpack := exec.CommandContext(t.Context(), tier.Program(t, "tar"), "-xf", "-", "-C", out)
		unpack.Stdin = bytes.NewReader(archive.Bytes()[:size])
		_ = unpack.Run() // tar complains, and keeps what it has read
		if got, err := Verify(out, VerifyOptions{}); err == nil {
			t.Errorf("cut after %d bytes: expected an error, found %d good records", size, got.Head.Size)
		}
	}
}

func TestBackupStatesItsLength(t *testing.T) {
	dir := t.TempDir()
	l, _ := open(t, dir, Options{})
	defer l.Close()
	fill(t, l, 10)
	records, err := os.ReadFile(filepath.Join(dir, segmentName(0)))
	if err != nil {
		t.Fatal(err)
	}
	script := verifyPy(t)
	lastLine := bytes.LastIndexByte(records[:len(records)-1], '\n') + 1
	for name, c := range map[string]struct {
		file string
		size int // -1 removes the file
		want string
	}{
		"without the last record": {segmentName(0), lastLine, "backup is cut off"},
		"without the last byte":   {segmentName(0), len(records) - 1, "backup is cut off"},
		"with a cut length":       {lengthName, 1, "content lost"},
		"with an empty length":    {lengthName, 0, "content lost"},
		"without a stated length": {lengthName, -1, ""},
		"with nothing taken away": {segmentName(0), len(records), ""},
	} {
		t.Run(name, func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "copy")
			_, err := Backup(dir, out, nil)
			if path := filepath.Join(out, c.file); c.size < 0 {
				err = errors.Join(err, os.Remove(path))
			} else {
				err = errors.Join(err, os.Truncate(path, int64(c.size)))
			}
			if err != nil {
				t.Fatal(err)
			}
			restored := filepath.Join(t.TempDir(), "restored")
			_, verifyErr := Verify(out, VerifyOptions{})
			_, _, restoreErr := Restore(out, restored, testMs, nil)
			for _, err := range []error{verifyErr, restoreErr} {
				var found string
				if damage, ok := errors.AsType[*CorruptionError](err); ok {
					found = damage.Problem
				}
				if found != c.want || (err == nil) != (c.want == "") {
					t.Errorf("expected the problem %q, found %v", c.want, err)
				}
			}
			if said, code := script(out); (code == 0) != (c.want == "") || !strings.Contains(said, c.want) {
				t.Errorf("verify.py: expected the problem %q, found exit code %d and %s", c.want, code, said)
			}
			if exists(filepath.Join(restored, lengthName)) {
				t.Error("expected a restored ledger without a stated length, found one")
			}
		})
	}
}
