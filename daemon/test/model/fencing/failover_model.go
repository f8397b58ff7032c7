package fencing

import "fmt"

// failoverModel is an agent and a standby, each on its own volume, with one Lease, one archive and
// one account. Each field but the last two is a part of the rules.
//
// It has no clock, and any step may be delayed for ever. That covers a pause, and a partition from
// the API server or the store. It relies on what model shows: that a holder's deadline passes
// before another daemon takes the Lease.
type failoverModel struct {
	// leaseFence: no order is submitted after the deadline.
	leaseFence bool
	// archiveFence: only a ledger that has the archive's last record can add to the archive.
	archiveFence bool
	// reopen: a daemon starts over if another has taken the Lease since it opened its ledger.
	// No test needs this part: relist covers its cases.
	reopen bool
	// relist: a daemon books lost sales from the venue's list if another has led since its ledger's
	// last boot record. Without it, only a restore does.
	relist bool
	// rejoin: a daemon that the same agent's other pod has superseded restores its ledger.
	rejoin bool
	// countEpochs: a claim is deleted only if every epoch since it was created is the agent's.
	// Without it, it is enough that the agent holds the Lease.
	countEpochs bool
	// podGone: a claim is deleted only after its pod.
	podGone bool
	// freshLease: the epochs are read after the pod is gone, and not from a cache.
	freshLease bool

	// forced lets the user delete a stopped standby's pod by force.
	forced bool
	// only limits the search to one way of being wrong, unless it is "".
	only string
}

// Ways in which a failover can be wrong.
const (
	boughtTwice = "two daemons have bought a position each"
	soldTwice   = "a position is sold twice"
	recordLost  = "a volume with the only copy of a record is deleted"
	unguarded   = "the agent does not run again while all is well"
)

// Roles of an instance. The two swap when the standby wins.
const (
	agent = iota
	standby
)

type stage uint8

const (
	absent   stage = iota
	dark           // the node has no power
	opening        // the ledger is closed
	opened         // waits for the Lease
	claiming       // waits until the boot record of a restored ledger is archived
	running
	buying // has recorded an intent
	superseded
)

type volume struct {
	provisional bool // empty, or restored and not confirmed
	pending     bool // has records that the archive lacks
	stale       bool // lacks the archive's last record
	behind      bool // lacks the head on the Lease
	marked      bool // has the file SUPERSEDED
	skipped     bool // another daemon has led since this ledger last ran
	position    bool // shows a position, or an intent to buy
}

type instance struct {
	volume
	stage     stage
	leads     bool // its deadline has not passed
	overtaken bool // another daemon has taken the Lease since this one opened its ledger
	reported  bool // the Lease names this process as its holder, and has its report
	ran       bool // the report on the Lease is this pod's, and says Running
}

// standbyObjects is what the cluster has of the standby.
type standbyObjects struct {
	set, pod, claim bool

	former       bool  // it was the agent, so its claim has anchors
	epochs       uint8 // acquisitions since the claim was created, up to 2
	cachedUnused bool  // neverLed, as of when the standby was stopped
}

type failover struct {
	standbyObjects
	of [2]instance

	held, archivedPosition bool // the account has the position; the archive shows it
	overbought, oversold   bool
}

func (m failoverModel) start() (s failover) {
	s.of[agent] = instance{stage: running, leads: true, reported: true, ran: true}
	return s
}

// offer receives a state that can follow, with the step that leads there.
type offer = func(failover, step)

func (m failoverModel) next(s failover, to offer) {
	m.progress(s, to)
	for i := range s.of {
		m.trade(s, i, to)
		s.fail(i, to)
	}
	// The operator may take any delay for silence.
	s.addStandby(to)
	m.stopStandby(s, to)
	if n := s; m.forced && s.pod && !s.set {
		n.pod = false
		to(n, step{name: "the user deletes pod 1 by force"})
	}
}

// progress offers the steps that must happen while all is well. A dark node may stay dark.
func (m failoverModel) progress(s failover, to offer) {
	for i := range s.of {
		m.archive(s, i, to)
		m.daemon(s, i, to)
		s.report(i, to)
	}
	m.operate(s, to)
}

// recovers reports whether progress alone leads from s to an agent that runs, and has no standby.
func (m failoverModel) recovers(s failover) bool {
	const longestRecovery = 100
	for range longestRecovery {
		moved := false
		m.progress(s, func(n failover, _ step) {
			if !moved {
				s = n
			}
			moved = true
		})
		if !moved {
			return s.of[agent].trades() && !s.set
		}
	}
	return false
}

func (m failoverModel) wrong(s failover) string {
	checks := func(what string) bool { return m.only == "" || m.only == what }
	switch {
	case checks(boughtTwice) && s.overbought:
		return boughtTwice
	case checks(soldTwice) && s.oversold:
		return soldTwice
	case checks(recordLost) && !s.claim && s.of[standby].pending:
		return recordLost
	case checks(unguarded) && !m.recovers(s):
		return unguarded
	}
	return ""
}

func (m failoverModel) show(s failover) string {
	stages := [...]string{"absent", "dark", "opening", "opened", "claiming", "running", "buying", "superseded"}
	return fmt.Sprintf("pod 0 %s; pod 1 %s", stages[s.of[agent].stage], stages[s.of[standby].stage])
}
