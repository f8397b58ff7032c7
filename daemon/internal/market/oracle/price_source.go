package oracle

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// Quote is one source's result for one tick: either a price, or why there is none. Err is empty for
// a price. Otherwise it is a reason code of package remote, a colon and a short text. It is the
// guards' own type, so that nothing is lost in conversion.
type Quote = guard.Quote

// Source is one source of the price. One goroutine at a time polls it, at ticks and stop checks.
type Source interface {
	// Name returns the configured name.
	Name() string
	// Poll fetches the price at a tick whose time is nowMS, in Unix milliseconds. It returns by the
	// deadline of ctx and does not panic.
	Poll(ctx context.Context, tick uint64, nowMS int64) Quote
}

// Close closes the connections that sources keep between polls. They must not be polled afterwards.
func Close(sources []Source) error {
	var errs []error
	for _, s := range sources {
		if c, ok := s.(io.Closer); ok {
			errs = append(errs, c.Close())
		}
	}
	return errors.Join(errs...)
}

// New creates the configured sources, in their order. It makes no request. It reads recorded
// series, so that a bad one fails at startup rather than in a tick.
func New(configured []config.Source) ([]Source, error) {
	sources := make([]Source, 0, len(configured))
	for _, c := range configured {
		source, err := newSource(c)
		if err != nil {
			return nil, fmt.Errorf("oracle source %s: %w", c.Name, err)
		}
		sources = append(sources, source)
	}
	return sources, nil
}

func newSource(c config.Source) (Source, error) {
	switch {
	case c.HTTP != nil:
		fetcher, err := newHTTP(c.Name, *c.HTTP)
		if err != nil {
			return nil, err
		}
		if c.Stream != nil {
			return newStreamed(c, remote.New(fetcher))
		}
		return remote.New(fetcher), nil
	case c.Pyth != nil:
		return newPyth(c.Name, *c.Pyth)
	case c.Chainlink != nil:
		return newChainlink(c.Name, *c.Chainlink)
	case c.UniswapV2 != nil:
		return newUniswapV2(c.Name, *c.UniswapV2)
	case c.Replay != nil:
		return newReplay(c.Name, *c.Replay)
	case c.Simulated != nil:
		return newSimulated(c.Name, *c.Simulated)
	}
	return nil, errors.New("found no supported kind of source")
}

// Streamer is a Source that also receives its price without asking for it. Poll starts the stream,
// responds from it while it is live, and fetches the price otherwise.
type Streamer interface {
	Source
	// Latest returns the streamed quote, or false unless the stream is live. It never waits, and is
	// safe for concurrent use.
	Latest(nowMS int64) (Quote, bool)
	// Notify registers a function that is called after each change of the bid. It must be registered
	// before the first Poll, and must not block.
	Notify(func())
}
