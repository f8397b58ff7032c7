package logging

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// queueBytes bounds the lines that wait for the reader of the log: some thousand.
	queueBytes = 1 << 20
	// flushTime is how long Close waits for that reader.
	flushTime = 2 * time.Second
)

// Queue is a writer that never waits. It passes each Write on in the background, and drops those
// for which it has no room. So a log pipe that nobody reads cannot hold up an exit. It is safe for
// concurrent use.
type Queue struct {
	wake, ended chan struct{}

	mu      sync.Mutex
	lines   [][]byte
	size    int // of the lines that are not written yet
	dropped uint64
	closed  bool
}

// NewQueue returns a Queue that writes to w until Close.
func NewQueue(w io.Writer) *Queue {
	q := &Queue{wake: make(chan struct{}, 1), ended: make(chan struct{})}
	task.Go(task.Crash, func() { q.run(w) }) // run catches the panics of w
	return q
}

// Write queues or drops one line. It never fails.
func (q *Queue) Write(line []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || q.size+len(line) > queueBytes {
		q.dropped++
		return len(line), nil
	}
	q.lines = append(q.lines, bytes.Clone(line))
	q.size += len(line)
	select {
	case q.wake <- struct{}{}:
	default:
	}
	return len(line), nil
}

// Dropped returns the number of lines that had no room, or whose write failed.
func (q *Queue) Dropped() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.dropped
}

// Close waits up to two seconds for the queued lines to be written. Call it once.
func (q *Queue) Close() {
	q.mu.Lock()
	q.closed = true
	close(q.wake)
	q.mu.Unlock()
	select {
	case <-q.ended:
	case <-time.After(flushTime):
	}
}

func (q *Queue) run(w io.Writer) {
	defer close(q.ended)
	for range q.wake {
		for _, line := range q.take() {
			var err error
			if p := task.Catch(func() { _, err = w.Write(line) }); p != nil {
				fmt.Fprintf(os.Stderr, "%v\n%s", p, p.Stack)
				err = p
			}
			q.written(len(line), err)
		}
	}
}

func (q *Queue) take() [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	lines := q.lines
	q.lines = nil
	return lines
}

func (q *Queue) written(size int, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.size -= size
	if err != nil {
		q.dropped++
	}
}
