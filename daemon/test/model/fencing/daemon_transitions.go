package fencing

// leaseChanged notes that nobody has seen the Lease of resource r as it is now.
func (s *state) leaseChanged(m *model, r uint8) {
	for i := range s.process {
		if m.pods[i] == r {
			s.process[i].seen = false
			if s.process[i].phase == waiting {
				s.process[i].wait = 0
			}
		}
	}
}

// end takes process i away. Its pod keeps its object and its configuration.
func (s *state) end(i int) {
	if s.lock == uint8(i)+1 {
		s.lock = 0
	}
	p := &s.process[i]
	*p = process{pod: p.pod, long: p.long, unreadable: p.unreadable}
}

// restart starts process i again in its container.
func (s *state) restart(i int) {
	link := s.process[i].link
	s.end(i)
	s.process[i].phase = starting
	s.process[i].link = link
}

// endContainer ends process i: the kubelet starts its container after the back-off.
func (s *state) endContainer(i int) {
	s.end(i)
	s.process[i].phase = ended
	s.process[i].wait = backOff
}

// daemons adds what each process can do in s.
func (m *model) daemons(s *state, all *moves) {
	for i := range s.process {
		p := &s.process[i]
		if m.pods[i] == none {
			continue
		}
		if p.sent > 0 {
			m.requestOnItsWay(s, i, all)
			if p.phase != holding || p.acts > 0 {
				continue
			}
		}
		if p.link == frozen {
			continue
		}
		switch p.phase {
		case starting:
			m.startUp(s, i, all)
		case waiting:
			m.waitForLease(s, i, all)
		case holding:
			m.hold(s, i, all)
		case ended:
			if p.wait == 0 {
				n := *s
				n.restart(i)
				all.add(n, "pod %d: its container starts again", i)
			}
		}
	}
}

// reaches reports whether process i can use its Lease.
func (m *model) reaches(s *state, i int) bool {
	l := &s.lease[m.pods[i]]
	return s.process[i].link == connected && l.exists && (l.owned || !m.ownedOnly)
}

func (m *model) startUp(s *state, i int, all *moves) {
	n := *s
	switch {
	case !m.reaches(s, i):
	case s.process[i].unreadable:
		n.process[i].phase = waiting
		all.add(n, "pod %d cannot read its configuration", i)
	case !m.sharedLock || s.lock == 0:
		n.process[i].phase = waiting
		if m.sharedLock {
			n.lock = uint8(i) + 1
		}
		all.add(n, "pod %d locks the ledger", i)
	case !m.waitForLock:
		n.process[i].phase = halted
		all.add(n, "pod %d finds the ledger locked and halts", i)
	}
}

func (m *model) waitForLease(s *state, i int, all *moves) {
	p := &s.process[i]
	l := &s.lease[m.pods[i]]
	n := *s
	if !m.reaches(s, i) {
		if m.yieldLock && m.sharedLock && !p.unreadable {
			n.restart(i)
			all.add(n, "pod %d cannot reach the Lease and unlocks the ledger", i)
		}
		return
	}
	mine := l.holder == uint8(i)+1
	marked := l.released && !(m.latestMark && l.epoch == lowerEpoch && s.ledgerEpoch)
	atOnce := mine || marked || l.holder == 0 && !m.releaseMark
	switch {
	case atOnce && !p.seen:
		n.process[i].seen = true
		m.take(&n, i, all)
	case atOnce || p.seen && p.wait == 0:
		m.take(s, i, all)
	case !p.seen:
		n.process[i].seen = true
		n.process[i].wait = m.patience(s, i)
		all.add(n, "pod %d sees the Lease and waits", i)
	}
}

// patience returns how long process i leaves the Lease alone that it sees now.
func (m *model) patience(s *state, i int) uint8 {
	p := &s.process[i]
	own := p.duration()
	named := s.lease[m.pods[i]].duration
	if m.durationCap {
		named = min(named, long)
	}
	switch {
	case m.longestIfUnreadable && p.unreadable:
		return long + m.margin
	case m.knownDurations && m.pods[i] == 0 && !p.unreadable:
		return max(own, named, s.ledgerDuration) + m.margin
	case m.knownDurations:
		return max(own, named) + m.margin
	case named > 0:
		return named + m.margin
	}
	return own + m.margin
}

func (m *model) take(s *state, i int, all *moves) {
	r := m.pods[i]
	n := *s
	switch {
	case s.process[i].unreadable:
		n.leaseChanged(m, r)
		n.process[i].phase = reporting
		n.process[i].wait = 0
		n.process[i].seen = false
		l := &n.lease[r]
		l.holder = uint8(i) + 1
		l.released = false
		l.epoch = highestEpoch
		l.duration = short
		all.add(n, "pod %d takes the Lease and only reports", i)
	case s.lease[r].epoch == lastEpoch && !m.anyEpoch:
		n.endContainer(i)
		all.add(n, "pod %d finds no epoch left, and its container ends", i)
	default:
		m.write(s, i, "pod %d takes the Lease and acts", all)
	}
}

func (m *model) hold(s *state, i int, all *moves) {
	p := &s.process[i]
	mine := s.lease[m.pods[i]].holder == uint8(i)+1
	n := *s
	switch {
	case m.yieldLock && p.acts == 0 && m.startOver:
		n.restart(i)
		all.add(n, "pod %d is past its deadline and starts over", i)
	case m.yieldLock && p.acts == 0:
		n.endContainer(i)
		all.add(n, "pod %d is past its deadline, and its container ends", i)
	case !m.reaches(s, i) || p.seen && p.acts >= p.duration():
	case mine || m.rewrite && p.acts > 0:
		n.process[i].seen = true
		m.write(&n, i, "pod %d renews the Lease", all)
	case m.rewrite:
	case m.startOver:
		n.restart(i)
		all.add(n, "pod %d has lost the Lease and starts over", i)
	default:
		n.endContainer(i)
		all.add(n, "pod %d has lost the Lease, and its container ends", i)
	}
}

// write sends what takes or renews the Lease. A slow clock, of the daemon or of the exchange, adds
// a step to the time in which the exchange accepts orders.
func (m *model) write(s *state, i int, name string, all *moves) {
	for slowClock := range uint8(2) {
		n := *s
		n.process[i].sent = 1 + n.process[i].duration() + slowClock
		if m.slowRequests && !s.faultFree {
			all.add(n, "pod %d sends a request to write the Lease", i)
			continue
		}
		m.arrive(&n, i, true)
		all.add(n, name, i)
	}
}

// requestOnItsWay adds what can become of a request, whatever its sender does meanwhile.
func (m *model) requestOnItsWay(s *state, i int, all *moves) {
	if s.process[i].seen && s.lease[m.pods[i]].exists {
		n := *s
		m.arrive(&n, i, true)
		all.add(n, "pod %d: its request arrives, and the answer too", i)
		n = *s
		m.arrive(&n, i, false)
		all.add(n, "pod %d: its request arrives, and the answer is lost", i)
	}
	n := *s
	n.process[i].sent = 0
	all.add(n, "pod %d: its request is refused or lost", i)
}

// arrive writes the Lease as process i asked for. Nobody else wrote the Lease since the process saw
// it.
func (m *model) arrive(s *state, i int, answered bool) {
	p := &s.process[i]
	r := m.pods[i]
	l := &s.lease[r]
	mayAct := p.sent - 1
	taking := p.phase == waiting
	p.sent = 0
	s.leaseChanged(m, r)
	l.holder = uint8(i) + 1
	l.released = false
	if taking || m.rewrite {
		l.duration = p.duration()
	}
	if !answered {
		if taking {
			l.epoch = highestEpoch
			if r == 0 {
				s.statusEpoch = false // the ledger still knows the highest epoch that acted
			}
		}
		return
	}
	if taking && r == 0 {
		s.epochStays = s.epochStays || l.epoch == lowerEpoch && !s.ledgerEpoch
		s.ledgerEpoch = true
		s.statusEpoch = false
		s.ledgerDuration = p.duration()
		s.position = true
	}
	if taking || m.rewrite {
		l.epoch = highestEpoch
	}
	p.seen = true
	p.phase = holding
	p.wait = 0
	p.acts = max(p.acts, mayAct)
}
