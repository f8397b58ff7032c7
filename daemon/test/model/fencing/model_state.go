package fencing

import (
	"fmt"
	"strings"
)

// Durations, in steps of time. A daemon's lease lasts short or long steps: an edit of the resource
// changes which.
const (
	short   = 2
	long    = 3
	day     = 12 // a duration that the user wrote into a Lease
	backOff = 12 // the kubelet's pause before it starts a container that ended often
)

const (
	slots = 3    // pods that there can be at once
	none  = 0xff // no resource
	other = 9    // a holder that is no process of the model
)

// Phases of a process.
const (
	off uint8 = iota
	starting
	waiting   // has the ledger's lock and waits for the Lease
	holding   // has taken the Lease
	ended     // by itself: the container starts again after the back-off
	halted    // for good
	reporting // holds the Lease and never acts, since its configuration cannot be read
)

// Links of a process to the world.
const (
	connected uint8 = iota
	cut             // the API is out of reach, with the whole node
	frozen          // the process does nothing while its clock goes on
)

// Epochs that a Lease can name.
const (
	lowerEpoch   uint8 = iota // lower than the highest epoch that was taken
	highestEpoch              // the highest epoch that was taken
	lastEpoch                 // the largest number of the field leaseTransitions
)

type process struct {
	phase, link uint8
	acts        uint8 // steps in which the exchange may still accept an order of this process
	wait        uint8 // steps until the process may take the Lease, or until its container starts
	sent        uint8 // one more than the steps that a request on its way is good for; 0 without a request
	seen        bool  // the Lease is still as this process last saw or wrote it
	pod         bool  // the pod's object exists
	long        bool  // the configured lease duration is long
	unreadable  bool  // the configuration cannot be read
}

func (p *process) duration() uint8 {
	if p.long {
		return long
	}
	return short
}

type leaseObject struct {
	exists, owned, released bool

	oldOwner bool  // the owner is an earlier resource of the same name
	holder   uint8 // one more than the slot of the process; 0 for nobody; or other
	duration uint8
	epoch    uint8
}

type state struct {
	process  [slots]process
	lease    [2]leaseObject
	resource [2]bool
	replicas [2]bool // the resource's StatefulSet asks for a pod

	lock           uint8 // one more than the slot that has the ledger's lock
	ledgerEpoch    bool  // the ledger knows the highest epoch
	statusEpoch    bool  // the resource's status knows the highest epoch
	ledgerDuration uint8 // the lease duration of the daemon that last wrote to the ledger
	hadVolume      bool
	hadEpoch       bool // the resource's status knows some epoch

	operator    bool
	lateLease   uint8 // one more than the resource whose Lease a held-up operator will still make
	lateOrphan  bool  // that resource was deleted since
	claim       uint8 // one more than the resource that the operator remembers for the account
	oldest      uint8 // the resource that was made first
	maxDuration uint8 // the longest lease duration of the account that the operator knows

	faultFree  bool // from now on nothing fails and nobody interferes
	position   bool // resource 0 holds a position
	alone      uint8
	epochStays bool // a daemon acts with an epoch that is not above all before
}

// model is the world of a scenario, in which everybody keeps to the rules.
type model struct {
	rules
	scenario
}

func (m *model) start() state {
	s := state{operator: true, ledgerEpoch: true, statusEpoch: true, faultFree: m.forever}
	for r := range s.resource {
		s.resource[r] = m.has(r)
	}
	if !m.oneAccount {
		s.replicas = s.resource
	}
	return s
}

func (m *model) has(resource int) bool {
	for _, of := range m.pods {
		if int(of) == resource {
			return true
		}
	}
	return false
}

// moves hands on what daemons and cluster can do in a state.
type moves struct {
	to       func(state, step)
	any      bool
	promptly bool // the operator or the garbage collector can do something
}

func (m *moves) add(n state, name string, number int) {
	m.any = true
	m.to(n, step{name, number})
}

func (m *moves) addPromptly(n state, name string, number int) {
	m.promptly = true
	m.add(n, name, number)
}

func (m *model) next(s state, to func(state, step)) {
	all := &moves{to: to}
	m.daemons(&s, all)
	m.cluster(&s, all)
	if s.faultFree && all.any {
		return // what can be done is done before time passes
	}
	if !m.promptly || !all.promptly {
		to(m.later(s), timePasses)
	}
	if !s.faultFree {
		m.disrupt(&s, to)
	} else if m.forever && s.position {
		m.interfere(&s, to)
	}
}

// later returns the state one step of time after s.
func (m *model) later(s state) state {
	acting := false
	for i := range s.process {
		p := &s.process[i]
		acting = acting || m.pods[i] == 0 && p.phase == holding && p.acts > 0
		p.acts = less(p.acts)
		p.wait = less(p.wait)
		if p.sent > 1 {
			p.sent--
		}
	}
	if !s.faultFree {
		return s
	}
	accountElsewhere := m.oneAccount && (s.oldest == 1 && s.resource[1] || s.lease[1].exists && !s.resource[1])
	switch {
	case acting == s.resource[0] || !s.position || accountElsewhere:
		s.alone = 0
	case s.alone <= m.bound:
		s.alone++
	}
	return s
}

func less(n uint8) uint8 { return max(n, 1) - 1 }

func (m *model) wrong(s state) string {
	if s.epochStays {
		return "the epoch does not grow"
	}
	for i := range s.process {
		for j := range i {
			a := &s.process[i]
			b := &s.process[j]
			if a.phase == holding && b.phase == holding && a.acts > 0 && b.acts > 0 {
				return fmt.Sprintf("pods %d and %d act at once", j, i)
			}
		}
	}
	if s.alone > m.bound {
		if !s.resource[0] {
			return fmt.Sprintf("a daemon acts without its resource for more than %d steps", m.bound)
		}
		return fmt.Sprintf("a position is alone for more than %d steps while all is well", m.bound)
	}
	return ""
}

func (m *model) show(s state) string {
	phases := [...]string{
		starting:  "starting",
		waiting:   "waiting",
		holding:   "holding",
		ended:     "ended",
		halted:    "halted",
		reporting: "reporting",
	}
	links := [...]string{cut: ", cut off", frozen: ", stopped"}
	var all []string
	for i, p := range s.process {
		if m.pods[i] == none || p.phase == off {
			continue
		}
		text := fmt.Sprintf("pod %d %s%s", i, phases[p.phase], links[p.link])
		if p.acts > 0 {
			text += fmt.Sprintf(", may act for %d", p.acts)
		}
		if p.wait > 0 {
			text += fmt.Sprintf(", waits for %d", p.wait)
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}
