package backtest

import (
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// strict wraps a strategy and records its first missing or invalid response, which ends the run. A
// live agent would continue, but a backtest with missing signals would misrepresent the strategy.
type strict struct {
	proposal.Strategy
	restart bool // the exit of a program is no fault
	err     error
}

// Ask implements proposal.Strategy.
func (s *strict) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	if s.err != nil {
		return core.Proposal{Missing: "an earlier response has ended the run"}
	}
	p := s.Strategy.Ask(ctx, q)
	err := strategy.Refusal(q, &p)
	if err == nil {
		return p
	}
	program, ok := s.Strategy.(interface{ Ended() string })
	switch exited := ok && program.Ended() != ""; {
	case !exited:
		s.err = err
	case !s.restart:
		s.err = fmt.Errorf("%w\nuse --restart-strategy to restart it", err)
	}
	return p
}
