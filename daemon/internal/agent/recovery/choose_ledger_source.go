package recovery

// Volume is what is known of the ledger's folder.
type Volume int

// The first five values apply until the ledger is open, and the others after its replay.
const (
	// Empty means that the folder has no records.
	Empty Volume = iota
	// Provisional means that an earlier start restored the folder from the archive, and did not take over.
	Provisional
	// Unopened means that the folder has records that nobody has checked yet.
	Unopened
	// Locked means that another process has the ledger open.
	Locked
	// Damaged means that the ledger is corrupt, or lacks the head on the Lease.
	Damaged
	// Unused means that the ledger has not ticked since it was created, or restored from a backup.
	Unused
	// Replacement is a new ledger that takes the place of a lost one, and has nothing in it yet.
	Replacement
	// Used means that the ledger has ticked.
	Used
)

// Archive is what is known of the ledger's archive.
type Archive int

const (
	// NoArchive means that the agent has none.
	NoArchive Archive = iota
	// Untried means that this start has not tried to restore from it.
	Untried
	// Unreachable means that the store did not respond.
	Unreachable
	// Vacant means that the store has no ledger of this agent.
	Vacant
	// Restored means that the folder has just been filled from it.
	Restored
)

// Books is how the last reported books compare with the replayed ledger.
type Books int

const (
	// NoBooks means that there are none, or that the ledger has not been replayed yet.
	NoBooks Books = iota
	// Older books know nothing that the ledger lacks.
	Older
	// LaterExit books have a loss that the ledger lacks, although it has all their ticks. A sale between two
	// ticks does that, even on the right volume: the fallback exit of a failed ledger has no record yet.
	LaterExit
	// Newer books are of a later tick.
	Newer
	// LaterBuy books are Newer, and hold coins that the ledger has neither bought nor ordered.
	LaterBuy
	// Unusable books can't be decoded, or are newer and of another market.
	Unusable
)

// ahead reports whether the books know something that the ledger lacks.
func (b Books) ahead() bool { return b == LaterExit || b == Newer || b == LaterBuy }

// Lease is what the agent's Lease remembers.
type Lease int

const (
	// NoLease means that the agent runs on a host.
	NoLease Lease = iota
	// NoHead means that no daemon has reported a ledger.
	NoHead
	// HasHead means that the Lease has the head of a ledger.
	HasHead
)

// Situation is everything that the start of an agent depends on.
type Situation struct {
	Volume  Volume
	Archive Archive
	Books   Books
	Lease   Lease
}

// Step is what a start does next.
type Step string

const (
	// Open opens the ledger, which must have the head on the Lease.
	Open Step = "open"
	// Replace opens a new ledger in place of the lost one. The operator halts the agent until the user
	// has accepted the new origin.
	Replace Step = "replace"
	// Restore fills the folder from the archive.
	Restore Step = "restore"
	// Wait begins again after a pause.
	Wait Step = "wait"

	// Continue runs on the ledger as it is.
	Continue Step = "continue"
	// CatchUp is Continue, but buys nothing until the ledger has the losses of the books. An archive can
	// lack exits, and the agent finds those at the exchange.
	CatchUp Step = "catch up"
	// FromBooks adopts the books, and pauses the agent.
	FromBooks Step = "continue from the books"
	// FromNothing pauses the agent, because it has had a ledger and nothing is left of it.
	FromNothing Step = "continue from nothing"

	// Halt halts with the error of the last attempt.
	Halt Step = "halt"
	// HaltForArchive halts, because the archive should have had the ledger.
	HaltForArchive Step = "halt for the archive"
	// HaltForRecovery halts, and advises giving up the volume: see [WayOut].
	HaltForRecovery Step = "halt for recovery"
)

// Choose returns the next step of a start.
func Choose(s Situation) Step {
	switch s.Volume {
	case Unopened:
		return Open
	case Locked:
		if s.Lease == NoLease {
			return Halt
		}
		return Wait // The previous container of the pod may still be exiting.
	case Empty, Provisional, Damaged:
		return findCopy(s)
	case Unused, Replacement:
		if s.Archive != Restored {
			return adoptBooks(s)
		}
	case Used:
	}
	return compareWithBooks(s)
}

// findCopy chooses for a folder that can't be trusted as it is.
func findCopy(s Situation) Step {
	switch {
	case s.Archive == Untried:
		return Restore
	case s.Archive == Unreachable:
		return Wait // Even an empty folder waits, because it can't tell a lost ledger from a new agent.
	case s.Volume == Damaged && s.Lease == NoLease:
		return Halt
	case s.Volume == Damaged:
		return HaltForRecovery
	case s.Archive == Vacant && (s.Volume == Provisional || s.Lease == HasHead):
		return HaltForArchive // A mistyped url is more likely than a lost bucket.
	case s.Archive == NoArchive && s.Volume == Empty && s.Lease == HasHead:
		return Replace
	}
	return Open
}

// adoptBooks chooses for a ledger that has no past of its own to lose.
func adoptBooks(s Situation) Step {
	switch {
	case s.Books.ahead():
		return FromBooks
	case s.Books == Unusable:
		return Halt // The next report would overwrite the books, and so reset the recorded losses.
	case s.Volume == Replacement:
		return FromNothing
	}
	return Continue
}

// compareWithBooks chooses for a ledger whose records count for more than the books.
func compareWithBooks(s Situation) Step {
	switch {
	case !s.Books.ahead() || s.Lease == NoLease:
		return Continue
	case s.Books == Newer && s.Archive == NoArchive || s.Books == LaterBuy:
		return HaltForRecovery // The ledger is an older copy. The right archive never lacks a buy.
	}
	return CatchUp
}
