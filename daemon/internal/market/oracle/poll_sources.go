package oracle

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// Gather polls all sources concurrently and returns one quote for each, in their order. It returns
// at the latest when ctx is done. A source that has not responded by then has the reason
// "deadline", and its late response is dropped.
func Gather(ctx context.Context, sources []Source, tick uint64, nowMS int64) []Quote {
	type result struct {
		index int
		quote Quote
	}
	// The channel is buffered for all sources, so that a late goroutine can exit without a reader.
	results := make(chan result, len(sources))
	quotes := make([]Quote, len(sources))
	for i, source := range sources {
		quotes[i] = Quote{Source: source.Name(), Err: string(remote.Deadline)}
		task.Go(task.Supervisor(ctx), func() { results <- result{i, poll(ctx, source, tick, nowMS)} })
	}
	for range sources {
		select {
		case a := <-results:
			quotes[a.index] = a.quote
			continue
		case <-ctx.Done():
		}
		// A response that arrived at the same time as the deadline still counts.
		for {
			select {
			case a := <-results:
				quotes[a.index] = a.quote
				continue
			default:
			}
			return quotes
		}
	}
	return quotes
}

// poll polls one source. If the source panics, its quote reports the panic: a bug in a source must
// not crash the daemon while a position is open.
func poll(ctx context.Context, source Source, tick uint64, nowMS int64) (q Quote) {
	name := source.Name()
	defer func() {
		if p := recover(); p != nil {
			q = Quote{Err: (&remote.Failure{Code: remote.Internal, Detail: "the source panicked"}).Error()}
		}
		q.Source = name
	}()
	q = source.Poll(ctx, tick, nowMS)
	if q.Err == "" && q.Price <= 0 {
		q = Quote{
			Received: q.Received,
			Err: (&remote.Failure{
				Code:   remote.Price,
				Detail: "expected above 0, found " + q.Price.String(),
			}).Error(),
		}
	}
	return q
}

// SteppedByTick reports whether a source's price depends on the tick's number. Such a source has no
// price between ticks.
func SteppedByTick(source Source) bool {
	switch source.(type) {
	case stepped, *simulated:
		return true
	}
	return false
}
