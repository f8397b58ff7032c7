package engine

import (
	"context"
	"errors"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// This file holds the rule for a process of the Tau binary that grows. Tau keeps every number that it
// has read, which is 7 KiB a tick in the profit witness.
//
// A process that has grown by maxGrowth gets a successor, which starts and catches up as in tau_binary_restart.go.
// The old process gives the verdicts until then, so no tick differs. One is replaced at a time, to
// bound the memory. If successors fail until a process has grown twice as much, all start again.

// maxGrowth is how many bytes a process may grow before it is replaced. The pod's memory limit, in
// controllers/desired, allows for it.
const maxGrowth = 24 << 20

// renew begins or completes the replacement of a process, between two ticks. It never waits.
func (s *Set) renew() {
	if s.binary == nil {
		return
	}
	largest, growth := s.largest()
	if s.renewal == nil {
		if growth >= maxGrowth {
			s.beginRenewal(largest)
		}
		return
	}
	select {
	case <-s.renewal.done: // The old process is gone.
		s.renewal = nil
		return
	default:
	}
	if renewed, ok := s.renewal.take(s.engines); ok {
		s.engines = renewed
		return
	}
	disagreement := s.renewal.takeDisagreement()
	outgrown := growth >= 2*maxGrowth && s.renewal.lastFailure() != nil
	if disagreement != nil || outgrown {
		_ = s.restart(s.Words(), disagreement, disagreement != nil) // A spec's own state always fits it.
	}
}

// largest returns the spec whose Tau process has grown most in memory, and by how many bytes.
func (s *Set) largest() (spec int, growth int64) {
	for i, e := range s.engines {
		if own := tau.Growth(e); own > growth {
			spec = i
			growth = own
		}
	}
	return spec, growth
}

func (s *Set) beginRenewal(spec int) {
	b := s.binary
	old := s.engines[spec].Info()
	b.options.Log.Info("replacing a process of the Tau binary that has grown", "spec", old.SpecName)
	s.renewal = newLaunch(b, &history{}, s.Words())
	s.renewal.meanwhile = "the process that it should replace keeps running"
	s.renewal.start = func(ctx context.Context, words core.Words) (r running, err error) {
		err = b.start(ctx, spec, words[spec], &r)
		if err == nil && r.deciding[spec].Info().BinaryDigest != old.BinaryDigest {
			err = errors.New("its file has changed, and the ledger names the old one; restart the agent")
		}
		return r, err
	}
	s.renewal.begin(engines{})
}
