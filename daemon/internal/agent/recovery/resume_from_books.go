package recovery

import (
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// maxBooks limits the size of the reported books, in bytes. Any real report is smaller, and this much
// still fits a ledger record after JSON escaping.
const maxBooks = 4096

// Start describes a start whose ledger has been replayed.
type Start struct {
	Config *config.Config
	Ledger *replay.Replayer
	// Books is the JSON of the last reported books, or "".
	Books string
	// Lost is set if the Lease has the head of another ledger.
	Lost    bool
	Archive Archive
	Lease   Lease
	// MS is the Unix time in milliseconds.
	MS int64
}

// Result says what the loop needs to know of the books. It is zero if the ledger continues as it is.
type Result struct {
	// OpeningBalances is what the ledger must adopt before its first tick, or nil.
	OpeningBalances *core.OpeningBalances
	// Unbooked are books with a loss that the ledger lacks, or nil.
	Unbooked *core.OpeningBalances
}

// Resume decides how a replayed ledger continues. Its error is a *loop.HaltError.
func Resume(s *Start) (Result, error) {
	state := &s.Ledger.State
	books, age, unusable := s.readBooks()
	switch Choose(Situation{Volume: s.volume(), Archive: s.Archive, Books: age, Lease: s.Lease}) {
	case FromBooks:
		books.Unbooked = false
		return Result{OpeningBalances: books}, nil
	case FromNothing:
		return Result{OpeningBalances: &core.OpeningBalances{MS: s.MS, Market: s.Config.Venue.Market()}}, nil
	case CatchUp:
		if books.MissingLoss(state) > 0 {
			books.Unbooked = true
			return Result{Unbooked: books}, nil
		}
	case Halt:
		return Result{}, unusable
	case HaltForRecovery:
		return Result{}, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: fmt.Errorf("the ledger lacks records "+
			"up to tick %d, which this agent has reported, so the volume may be an older copy. %s",
			books.Tick, WayOut(s.Config, s.Lease == HasHead || s.Archive == Restored))}
	default:
	}
	return Result{}, nil
}

// WayOut tells the user how to give up a ledger in a cluster, and to continue from the books. archiveInTheWay
// is set if an archive would refuse the new volume, or restore the same ledger to it.
func WayOut(c *config.Config, archiveInTheWay bool) string {
	withoutArchive := ""
	if c.Ledger.Archive != "" && archiveInTheWay {
		withoutArchive = "remove spec.ledger.archive, "
	}
	return fmt.Sprintf("If you have no better copy, %sdelete the volume claim and the pod, and run "+
		"kubectl tau recover %s", withoutArchive, c.Resource.Name)
}

func (s *Start) volume() Volume {
	switch ticked := s.Ledger.State.Tick > 0; {
	case !ticked && s.Lost && !s.Ledger.Opened:
		return Replacement
	case !ticked || s.Ledger.Restored:
		return Unused
	}
	return Used
}

// readBooks decodes the books, and compares them with the ledger. The error says why they are Unusable.
// Tick numbers continue from adopted books, so the same books are never Newer twice.
func (s *Start) readBooks() (*core.OpeningBalances, Books, error) {
	unusable := func(reason fault.HaltReason, err error) (*core.OpeningBalances, Books, error) {
		return nil, Unusable, &loop.HaltError{Reason: reason, Err: err}
	}
	if s.Books == "" {
		return nil, NoBooks, nil
	}
	if len(s.Books) > maxBooks {
		return unusable(fault.HaltUndecodableReport,
			fmt.Errorf("the reported books: expected at most %d bytes, found %d", maxBooks, len(s.Books)))
	}
	books := &core.OpeningBalances{}
	if err := json.Unmarshal([]byte(s.Books), books); err != nil {
		return unusable(fault.HaltUndecodableReport, fmt.Errorf("the reported books: %w", err))
	}
	state := &s.Ledger.State
	// A stop can sell between two ticks, so books of the ledger's own tick can be newer too.
	soldLater := books.Tick == state.Tick && books.MS > s.Ledger.SettledMS && !s.Ledger.Incomplete
	lacksLoss := (books.Unbooked || soldLater) && books.MissingLoss(state) > 0
	if books.Tick <= state.Tick && !lacksLoss {
		return books, Older, nil
	}
	if market := s.Config.Venue.Market(); books.Market != market {
		return unusable(fault.HaltAnotherMarket, fmt.Errorf("the lost ledger's books are of %.200q, and the "+
			"configuration names %q; set the venue back, or give the agent another name", books.Market, market))
	}
	if books.Tick <= state.Tick {
		return books, LaterExit, nil
	}
	buying := state.Open != nil && state.Open.Side == core.Buy
	// A ledger that has the tick of the entry has the buy too. It holds less only if it has booked a later sale.
	bought := 0 < books.Position.EntryTick && books.Position.EntryTick <= state.Tick
	if books.Position.Qty > state.Position.Qty && !buying && !bought && !books.Unbooked {
		return books, LaterBuy, nil
	}
	return books, Newer, nil
}
