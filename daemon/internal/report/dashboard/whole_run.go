package dashboard

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file restores the chart of the whole run and the list of trades after a restart. A second Page
// reads the ledger from its start, through the same code, so the result is the same as before the restart.
// That begins when a user first looks, so it costs a start nothing.

// tradesWait is how long a request for the trades waits for the whole ledger. After that, it gets the
// latest trades and a warning.
const tradesWait = 5 * time.Second

// wholeRun is the progress of reading the records that the start has left out.
type wholeRun struct {
	// recent is the number of records that the start reads.
	recent uint64
	// missing is set while such records are not shown.
	missing atomic.Bool
	// wanted wakes Run when a user looks. begun is set once Run has answered that, and only Run uses it.
	wanted chan struct{}
	begun  bool
	// read takes the second Page to Run. done is closed once its charts and trades are shown.
	read chan *Page
	done chan struct{}
	// err is the first error in reading the ledger.
	err atomic.Pointer[error]
}

func newWholeRun(recent uint64) *wholeRun {
	return &wholeRun{
		recent: recent, wanted: make(chan struct{}, 1), read: make(chan *Page, 1), done: make(chan struct{}),
	}
}

// note returns what stands below the chart of the whole run while that is incomplete, and otherwise "".
func (w *wholeRun) note() string {
	switch {
	case w.missing.Load():
		return "The earlier part of the run is still being read from the ledger."
	case w.err.Load() != nil:
		return "The chart is incomplete, because a part of the ledger can't be read. Run taud ledger verify."
	}
	return ""
}

// want asks for the whole run, and reports whether a part of it is still missing.
func (w *wholeRun) want() bool {
	missing := w.missing.Load()
	if missing {
		wake(w.wanted)
	}
	return missing
}

// await waits for the whole run, but at most for tradesWait.
func (w *wholeRun) await() {
	if !w.want() {
		return
	}
	select {
	case <-w.done:
	case <-time.After(tradesWait):
	}
}

// noteError keeps the first error in reading the ledger, which the list of trades then shows.
func (w *wholeRun) noteError(err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		w.err.CompareAndSwap(nil, new(err))
	}
}

// readWholeRun begins to read the records that have been shown or left out so far.
func (p *Page) readWholeRun(ctx context.Context) {
	if p.whole.begun {
		return
	}
	p.whole.begun = true
	options := p.Options
	options.History = nil
	earlier := New(options)
	earlier.plots.wholeOnly = true
	earlier.whole = p.whole
	end := p.next // Only Run's goroutine writes it.
	task.Go(task.Crash, func() {
		earlier.read(ctx, 0, end)
		p.whole.read <- earlier
	})
}

// showWholeRun gives earlier the records that have come meanwhile, and takes over its charts and trades.
func (p *Page) showWholeRun(ctx context.Context, earlier *Page) {
	defer close(p.whole.done)
	earlier.read(ctx, earlier.next, p.next)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.whole.missing.Store(false)
	if earlier.next != p.next { // Damage has ended the reading, and the list of trades says so.
		return
	}
	p.plots.whole = earlier.plots.whole
	p.plots.sampled = earlier.plots.sampled
	p.equity = earlier.equity
	p.trades = earlier.trades
	p.lastTrade = earlier.lastTrade
}

// plotTick adds a tick to the charts only.
func (p *Page) plotTick(r *records.Record) error {
	t, err := r.Glance()
	if err == nil {
		p.last.Tick = t
		p.plots.tick(t)
		p.equity.tick(t)
	}
	return err
}

// tradeList returns the trades so far, and asks for the earlier ones. The caller holds p.mu.
func (p *Page) tradeList() *trades.List {
	list := p.trades.List()
	if p.whole.want() {
		list.Warnings = append(list.Warnings, "the earlier trades are still being read from the ledger")
	}
	if err := p.whole.err.Load(); err != nil {
		list.Warnings = append(list.Warnings, "a part of the ledger can't be read: "+(*err).Error())
	}
	return list
}
