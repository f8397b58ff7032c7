package ledger

import (
	"path/filepath"
	"testing"
)

func TestProgressCountsToTheTotal(t *testing.T) {
	dir := t.TempDir()
	build(t, dir, 30, 900)
	calls := 0
	lastRead := int64(0)
	result, err := Verify(dir, VerifyOptions{Progress: func(read, total int64) {
		if read <= lastRead || read > total {
			t.Errorf("read %d of %d after %d", read, total, lastRead)
		}
		calls++
		lastRead = read
	}})
	if err != nil || calls != result.Segments || lastRead != result.Bytes {
		t.Errorf("%d calls to %d bytes, %+v, %v", calls, lastRead, result, err)
	}
}

func TestCopiesCountToTheirTotal(t *testing.T) {
	dir := t.TempDir()
	out := t.TempDir()
	buildSealed(t, dir, 95, 2000)
	for _, c := range []struct {
		name string
		do   func(Progress) error
	}{
		{"backup", func(p Progress) error { _, err := Backup(dir, filepath.Join(out, "backup"), p); return err }},
		{"restore", func(p Progress) error {
			_, _, err := Restore(filepath.Join(out, "backup"), filepath.Join(out, "restored"), testMs, p)
			return err
		}},
	} {
		calls := 0
		last := int64(0)
		end := int64(0)
		err := c.do(func(done, total int64) {
			if done < last || done > total || end != 0 && end != total {
				t.Errorf("%s: %d of %d after %d of %d", c.name, done, total, last, end)
			}
			calls++
			last = done
			end = total
		})
		if err != nil || calls == 0 || last != end {
			t.Errorf("%s: %d calls to %d of %d, %v", c.name, calls, last, end, err)
		}
	}
}
