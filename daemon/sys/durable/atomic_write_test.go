package durable

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFileIsWholeOrAbsent(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "flat.json")
	for _, text := range []string{"a longer text", "short"} {
		if err := Replace(path, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if found, err := os.ReadFile(path); err != nil || string(found) != text {
			t.Errorf("expected %q, found %q, %v", text, found, err)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("expected only flat.json, found %v, %v", left, err)
	}
	if err := SyncFolder(dir); err != nil {
		t.Error(err)
	}
	absent := filepath.Join(dir, "absent")
	if Replace(filepath.Join(absent, "flat.json"), nil) == nil || SyncFolder(absent) == nil {
		t.Error("expected errors without the folder")
	}
}
