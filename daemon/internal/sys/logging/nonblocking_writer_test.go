package logging_test

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

func TestQueueKeepsTheOrderAndWritesAllBeforeItCloses(t *testing.T) {
	var out bytes.Buffer
	q := logging.NewQueue(&out)
	for _, line := range []string{"a\n", "b\n", "c\n"} {
		_, _ = io.WriteString(q, line)
	}
	q.Close()
	if out.String() != "a\nb\nc\n" || q.Dropped() != 0 {
		t.Errorf("want three lines, got %q and %d dropped", &out, q.Dropped())
	}
}

func TestQueueWithoutAReaderDropsAndCountsLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, pipe := io.Pipe()
		defer reader.Close()
		q := logging.NewQueue(pipe)
		begun := time.Now()
		for range 1030 {
			_, _ = q.Write(make([]byte, 1024))
		}
		if q.Dropped() != 6 || time.Since(begun) != 0 {
			t.Errorf("want 6 lines beyond 1 MiB dropped at once, got %d after %v", q.Dropped(), time.Since(begun))
		}
		_, _ = io.CopyN(io.Discard, reader, 1024)
		synctest.Wait()
		_, _ = q.Write(make([]byte, 1024))
		if q.Dropped() != 6 {
			t.Errorf("want room for a line once one was read, got %d dropped", q.Dropped())
		}
		q.Close()
		if waited := time.Since(begun); waited != 2*time.Second {
			t.Errorf("want Close to give up after 2s, got %v", waited)
		}
	})
}

// fragile panics on an empty line.
type fragile struct{ bytes.Buffer }

func (f *fragile) Write(line []byte) (int, error) { return 1, f.WriteByte(line[0]) }

func TestPanicOfTheWriterCostsOneLine(t *testing.T) {
	var out fragile
	q := logging.NewQueue(&out)
	for _, line := range []string{"a", "", "b"} {
		_, _ = io.WriteString(q, line)
	}
	q.Close()
	if out.String() != "ab" || q.Dropped() != 1 {
		t.Errorf("want ab and 1 dropped, got %q and %d", &out, q.Dropped())
	}
}
