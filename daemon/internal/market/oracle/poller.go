package oracle

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// reviewPause is the time between two calls of Wait.Continue.
	reviewPause = 200 * time.Millisecond
	// firstResponse stands for the response time of a source that has not been polled yet. It allows
	// for firstWait, and for a handshake.
	firstResponse = firstWait + 200*time.Millisecond
)

// Poller polls the sources as [Gather] does, but lets its caller stop waiting for the late ones.
//
// A request outlives the poll that sent it. Only its end can tell a slow source from one that hangs, and
// the next poll learns that in [Progress]. A price that arrives during a later poll counts for that
// poll. A price that arrives between two polls is dropped, so a slow source never shows an older price
// than it would to a caller that waited.
//
// One goroutine at a time may call Poll.
type Poller struct {
	sources []Source
	timeout time.Duration

	// mu guards the remaining fields.
	mu sync.Mutex
	// requests counts the requests so far, and so numbers them.
	requests uint64
	// cancels ends the open requests, by their numbers.
	cancels map[uint64]context.CancelFunc
	last    []lastRequest
	current *openPoll // nil between two polls
}

// lastRequest is the newest request to a source that has ended.
type lastRequest struct {
	number uint64
	// took is how long the source took to give its price, or 0 if it failed.
	took   time.Duration
	failed bool
}

// openPoll is a poll that has not returned yet.
type openPoll struct {
	// earlier is the number of the last request before this poll.
	earlier uint64
	// first has each source's first response, and latest its newest one. They differ only after Wait.Repeat.
	first, latest []Quote
	responded     []bool
	// complete is closed once every source has responded.
	complete chan struct{}
}

// Wait says how a poll waits for late sources.
type Wait struct {
	// Continue reports whether to keep waiting. It is called five times a second, on the caller's goroutine.
	Continue func(Progress) bool
	// Repeat is the interval at which the sources that have responded are asked again, so that Continue
	// sees their current prices. 0 means never.
	Repeat time.Duration
}

// Progress is the state of a poll that still waits for some sources.
type Progress struct {
	Elapsed time.Duration
	// Quotes has the newest quote of each source, in their order. MS is the Unix time in milliseconds at
	// which the sources were last asked.
	Quotes []Quote
	MS     int64
	Late   []LateSource
}

// LateSource is a source that has yet to respond.
type LateSource struct {
	Name string
	// Failed is true if its last request gave no price. Otherwise Took is how long that request took.
	Failed bool
	Took   time.Duration
}

// NewPoller returns a Poller whose requests last for at least timeout. No source may be [SteppedByTick].
func NewPoller(sources []Source, timeout time.Duration) *Poller {
	last := slices.Repeat([]lastRequest{{took: firstResponse}}, len(sources))
	return &Poller{sources: sources, timeout: timeout, cancels: map[uint64]context.CancelFunc{}, last: last}
}

// Stop cancels the open requests. The Poller must not be used afterwards.
func (p *Poller) Stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, cancel := range p.cancels {
		cancel()
	}
}

// Slowest returns the longest time that a source has taken for its last price.
func (p *Poller) Slowest() (took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, last := range p.last {
		took = max(took, last.took)
	}
	return took
}

// Poll returns one quote for each source, in their order. It returns once all have responded, ctx is done,
// or wait.Continue returns false. A source that has not responded by then has the reason "deadline".
//
// The quotes are the sources' first ones, whose times fit nowMS. But if Continue ends the poll, they are
// those that made it do so.
func (p *Poller) Poll(ctx context.Context, nowMS int64, wait Wait) []Quote {
	begun := time.Now()
	timeout := p.timeout
	if deadline, ok := ctx.Deadline(); ok {
		// The requests must end after ctx, or the caller could not tell that its time has run out.
		timeout = max(timeout, time.Until(deadline)+reviewPause)
	}
	open := p.begin(ctx, nowMS, timeout)
	review := time.NewTicker(reviewPause)
	defer review.Stop()
	var asked time.Duration
	for {
		select {
		case <-open.complete:
			return p.end(open.first)
		case <-ctx.Done():
			return p.end(open.first)
		case <-review.C:
		}
		progress := p.progress(time.Since(begun), nowMS+asked.Milliseconds())
		if len(progress.Late) > 0 && !wait.Continue(progress) {
			return p.end(open.latest)
		}
		if wait.Repeat > 0 && progress.Elapsed-asked >= wait.Repeat {
			asked = progress.Elapsed
			p.askAgain(ctx, nowMS+asked.Milliseconds(), timeout)
		}
	}
}

func (p *Poller) begin(ctx context.Context, nowMS int64, timeout time.Duration) *openPoll {
	p.mu.Lock()
	defer p.mu.Unlock()
	open := &openPoll{earlier: p.requests, responded: make([]bool, len(p.sources)), complete: make(chan struct{})}
	open.first = make([]Quote, len(p.sources))
	for i, source := range p.sources {
		open.first[i] = Quote{Source: source.Name(), Err: string(remote.Deadline)}
		p.ask(ctx, i, nowMS, timeout)
	}
	open.latest = slices.Clone(open.first)
	p.current = open
	return open
}

// end ends the current poll, so that no response changes its quotes any more, and returns them.
func (p *Poller) end(quotes []Quote) []Quote {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current = nil
	return quotes
}

func (p *Poller) progress(elapsed time.Duration, askedMS int64) Progress {
	p.mu.Lock()
	defer p.mu.Unlock()
	progress := Progress{Elapsed: elapsed, Quotes: slices.Clone(p.current.latest), MS: askedMS}
	for i, last := range p.last {
		if !p.current.responded[i] {
			progress.Late = append(progress.Late, LateSource{p.sources[i].Name(), last.failed, last.took})
		}
	}
	return progress
}

func (p *Poller) askAgain(ctx context.Context, nowMS int64, timeout time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, responded := range p.current.responded {
		if responded {
			p.ask(ctx, i, nowMS, timeout)
		}
	}
}

// ask sends a request to source i in the background. The caller holds mu.
func (p *Poller) ask(ctx context.Context, i int, nowMS int64, timeout time.Duration) {
	p.requests++
	number := p.requests
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	p.cancels[number] = cancel
	task.Go(task.Supervisor(ctx), func() {
		defer cancel()
		begun := time.Now()
		q := poll(ctx, p.sources[i], 0, nowMS)
		result := lastRequest{number: number, failed: q.Err != ""}
		if !result.failed {
			result.took = time.Since(begun)
		}
		p.receive(i, q, result)
	})
}

// receive takes the result of a request to source i.
func (p *Poller) receive(i int, q Quote, result lastRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.cancels, result.number)
	if result.number < p.last[i].number {
		return
	}
	p.last[i] = result
	open := p.current
	// The failure of an earlier poll's request says nothing about this poll's own.
	if open == nil || result.failed && result.number <= open.earlier {
		return
	}
	open.latest[i] = q
	if open.responded[i] {
		return
	}
	open.first[i] = q
	open.responded[i] = true
	if !slices.Contains(open.responded, false) {
		close(open.complete)
	}
}
