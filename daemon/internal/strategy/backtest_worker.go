package strategy

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// worker is a process of a Batch.
type worker struct {
	*Exec
	args   []string    // unless nil, they replace the script's arguments
	loaded string      // the key of the signals that it can review
	saved  bool        // it has the state of a run, which must be undone
	busy   atomic.Bool // a run is using it
	kept   bool        // it has kept the Batch's candles, so a request leaves them out
	// out is the buffer of all requests.
	out *bufio.Writer
}

// lockedWriter lets several programs share a writer.
type lockedWriter struct {
	mu *sync.Mutex
	to io.Writer
}

func (w lockedWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(b)
}

// claim returns an idle process, if possible one that has loaded key, or nil.
func (b *Batch) claim(key string) *worker {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.IndexFunc(b.workers, func(w *worker) bool { return !w.busy.Load() && w.loaded == key })
	if i < 0 {
		i = slices.IndexFunc(b.workers, func(w *worker) bool { return !w.busy.Load() })
	}
	if i < 0 {
		return nil
	}
	b.workers[i].busy.Store(true)
	return b.workers[i]
}

// worker returns a process that runs p, and marks it busy. It reuses an idle process if it can, and
// otherwise replaces it with a new one.
func (b *Batch) worker(ctx context.Context, p *Program, key string, all recording) (*worker, error) {
	if w := b.claim(key); w != nil {
		if w.reuse(ctx, p) {
			return w, nil
		}
		b.mu.Lock()
		b.workers = slices.DeleteFunc(b.workers, func(other *worker) bool { return other == w })
		b.mu.Unlock()
		if err := w.Close(); err != nil {
			return nil, err
		}
	}
	w := &worker{Exec: NewExec(*p), out: bufio.NewWriterSize(nil, 64<<10)}
	if p.Stderr != nil {
		w.Stderr = lockedWriter{&b.stderr, p.Stderr}
	}
	q := all.greeting()
	if first := w.Ask(ctx, q); first.Missing != "" {
		return nil, errors.Join(Refusal(q, &first), w.Close())
	}
	w.busy.Store(true)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.workers = append(b.workers, w)
	return w, nil
}

// reuse prepares an idle process to respond as p would, and reports whether it can.
func (w *worker) reuse(ctx context.Context, p *Program) (ok bool) {
	w.args, ok = w.argsFor(p)
	if !ok || !w.saved {
		return ok
	}
	w.saved = false
	_, err := w.exchange(ctx, []byte(restoreState), 0)
	return err == nil
}

// greetingBars is the most bars in the request that learns a program's window.
const greetingBars = 1000

// greeting returns the first request to a program, whose response declares its window (how many
// candles a signal needs). It picks a candle at which every series has its full history.
func (r recording) greeting() *Request {
	r = r.live(max(min(len(r.candles), greetingBars)-1, r.warm(1)), greetingBars)
	n := len(r.candles) - 1
	bar := r.candles[n]
	return &Request{
		Tick:        1,
		Time:        time.UnixMilli(bar.MS),
		Price:       Number(bar.Close),
		Bar:         bar,
		History:     r.candles[:n],
		Series:      r.series,
		IntervalMS:  r.intervalMS,
		offerPacked: true,
	}
}

// argsFor returns the arguments with which the running program responds as p would, and
// reports whether there are any.
func (s *Exec) argsFor(p *Program) (args []string, ok bool) {
	command := p.Command
	if s.run == nil || len(command) != len(s.Command) || !slices.Equal(p.Env, s.Env) {
		return nil, false
	}
	n := len(command) - len(s.last.Args)
	if n < 1 || !slices.Equal(s.Command[n:], s.last.Args) || !slices.Equal(s.Command[:n], command[:n]) {
		return nil, false
	}
	for i, arg := range command {
		// A changed argument that names a file needs a new process, because this sandbox may not
		// allow that file.
		if _, err := os.Stat(p.inDir(arg)); err == nil && arg != s.Command[i] {
			return nil, false
		}
	}
	return command[n:], true
}

// sendColumns sends candles in columns, and returns their signals.
func (w *worker) sendColumns(ctx context.Context, r recording) (batchReply, error) {
	return w.roundTrip(ctx, len(r.candles), func(until time.Time) error {
		w.out.Reset(requestWriter(func(b []byte) error { return w.write(ctx, b, until) }))
		w.writeColumns(w.out, r)
		return w.out.Flush()
	})
}

// batchReply is a program's response to a backtest request for many signals at once.
type batchReply struct {
	Wants []json.RawMessage `json:"wants"`
	// Repeat, if set, has the number of consecutive candles that each of Wants is for.
	Repeat []int `json:"repeat"`
	// Kept is true if the program has kept the candles, as the request asked it to.
	Kept bool `json:"kept"`
	// Failed is the error of a review.
	Failed string `json:"failed"`
	// Plot is set if the program has lines. It is an empty list unless the request asked for them.
	Plot json.RawMessage `json:"plot"`
}

// count fills in a missing Repeat, and returns the number of signals. n are expected, so no count
// adds more than n+1.
func (r *batchReply) count(n int) (sum int, _ error) {
	if r.Repeat == nil {
		r.Repeat = slices.Repeat([]int{1}, len(r.Wants))
	}
	if len(r.Repeat) != len(r.Wants) || slices.ContainsFunc(r.Repeat, func(count int) bool { return count < 1 }) {
		return 0, fmt.Errorf("repeat: expected %d counts above 0, one for each of wants, found %.100s",
			len(r.Wants), fmt.Sprint(r.Repeat))
	}
	for _, count := range r.Repeat {
		sum += min(count, n+1)
	}
	return sum, nil
}

// roundTrip sends a request, and returns a reply with n signals. After an error it stops the program,
// which may be out of step with the requests.
func (w *worker) roundTrip(ctx context.Context, n int, send func(until time.Time) error) (r batchReply, err error) {
	if w.run == nil {
		return r, errors.New(w.why)
	}
	w.logs.refill()
	timeout := w.Timeout * time.Duration(1+n/10_000)
	until := time.Now().Add(timeout)
	if err = send(until); err == nil {
		r, err = w.readReply(ctx, n, until)
	}
	if err != nil && !time.Now().Before(until) {
		err = fmt.Errorf("no response within %v", timeout)
	}
	if err != nil && w.run != nil {
		w.stop(w.Log, err.Error())
	}
	return r, err
}

func (w *worker) readReply(ctx context.Context, n int, until time.Time) (batchReply, error) {
	for {
		line, err := w.read(ctx, until, MaxResponseBytes+n<<10)
		if err != nil {
			return batchReply{}, err
		}
		var r batchReply
		valid := json.Unmarshal(line, &r) == nil && r.Wants != nil
		switch found, err := r.count(n); {
		case valid && err != nil:
			return batchReply{}, err
		case valid && found == n:
			return r, nil
		case valid && found > 0:
			return batchReply{}, fmt.Errorf("wants: expected %d signals, one for each candle, found %d", n, found)
		case attempt.Match(line):
			return batchReply{}, fmt.Errorf(
				`expected {"wants": [...]} with a signal for each of the request's "candles", found %#.100q`, line)
		}
		w.run.stderr.print(string(line[:min(len(line), maxLogLine)]))
	}
}

// requestWriter is an io.Writer for a function that writes a part of a request to a program.
type requestWriter func([]byte) error

func (write requestWriter) Write(b []byte) (int, error) {
	if err := write(b); err != nil {
		return 0, err
	}
	return len(b), nil
}
