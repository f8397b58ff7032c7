package fencing

// disrupt calls to for everything that can go wrong in s, and for the end of all disruptions.
func (m *model) disrupt(s *state, to func(state, step)) {
	to(m.endFaults(*s), step{"from now on all is well", 0})
	for i := range s.process {
		if m.pods[i] != none && s.process[i].phase != off {
			m.breakProcess(s, i, to)
		}
	}
	m.interfere(s, to)
	if m.newVolume && !m.hasPod(s, 0) && (s.ledgerEpoch || s.ledgerDuration > 0) {
		n := *s
		n.ledgerEpoch = false
		n.ledgerDuration = 0
		n.hadVolume = false
		to(n, step{"the user deletes the volume", 0})
	}
	if m.operatorAway {
		n := *s
		n.operator = !n.operator
		// The operator learns again what the cluster shows.
		n.claim = 0
		n.maxDuration = 0
		for i := range n.process {
			if n.process[i].pod {
				m.learnDuration(&n, n.process[i].duration())
			}
		}
		for _, l := range n.lease {
			m.learnDuration(&n, l.duration)
		}
		to(n, step{"the operator goes away or comes back", 0})
	}
	for r := range s.resource {
		if m.resources && m.has(r) {
			m.changeResource(s, r, to)
		}
	}
}

// endFaults returns s as it is when nothing fails any more.
func (m *model) endFaults(s state) state {
	s.faultFree = true
	s.operator = true
	freeSlot := false
	for i, p := range s.process {
		freeSlot = freeSlot || m.pods[i] == 0 && (p.pod || p.phase == off)
	}
	for i := range s.process {
		p := &s.process[i]
		// A node whose pod was deleted by force may stay away for ever, if another pod can be made.
		p.link = min(p.link, cut)
		if p.pod || !freeSlot {
			p.link = connected
		}
		if p.unreadable {
			s.end(i)
			p.unreadable = false
		}
	}
	return s
}

func (m *model) breakProcess(s *state, i int, to func(state, step)) {
	p := &s.process[i]
	r := m.pods[i]
	n := *s
	if p.link != connected {
		n.process[i].link = connected
		to(n, step{"pod %d is back", i})
	} else {
		n.process[i].link = cut
		to(n, step{"pod %d is cut off", i})
		if m.stopped {
			n.process[i].link = frozen
			to(n, step{"pod %d is stopped", i})
		}
	}
	n = *s
	n.end(i)
	to(n, step{"pod %d dies", i})
	if !p.pod {
		return
	}
	n = *s
	n.process[i].pod = false
	to(n, step{"pod %d is deleted by force", i})
	if (p.phase == holding || p.phase == reporting) && p.link == connected && s.lease[r].exists &&
		s.lease[r].holder == uint8(i)+1 {
		n = *s
		n.end(i)
		n.process[i].pod = false
		n.lease[r].holder = 0
		n.lease[r].released = true
		n.leaseChanged(m, r)
		to(n, step{"pod %d ends in order and releases the Lease", i})
	}
}

func (m *model) changeResource(s *state, r int, to func(state, step)) {
	n := *s
	n.resource[r] = !s.resource[r]
	if !s.resource[r] {
		if !s.lease[r].exists && !s.replicas[r] {
			if m.oneAccount {
				n.oldest = uint8(1 - r)
			}
			to(n, step{"resource %d is recreated", r})
		}
		return
	}
	n.lateOrphan = n.lateOrphan || s.lateLease == uint8(r)+1
	to(n, step{"resource %d is deleted", r})
	if m.orphans {
		n.lease[r].owned = false
		to(n, step{"resource %d is deleted, and its children stay", r})
	}
}

// interfere calls to for what the user, or another controller, can do to a Lease.
func (m *model) interfere(s *state, to func(state, step)) {
	for r := range s.lease {
		if !m.has(r) || !s.lease[r].exists {
			continue
		}
		edit := func(name string, change func(*leaseObject)) {
			n := *s
			if change(&n.lease[r]); n.lease[r] != s.lease[r] {
				n.leaseChanged(m, uint8(r))
				to(n, step{name, r})
			}
		}
		if m.deleted {
			edit("the user deletes the Lease of resource %d", func(l *leaseObject) { *l = leaseObject{} })
		}
		if m.edited {
			edit("the user empties the holder in the Lease of resource %d", func(l *leaseObject) {
				l.holder = 0
				l.released = false
			})
			edit("the user names another holder in the Lease of resource %d", func(l *leaseObject) {
				l.holder = other
				l.released = false
			})
			edit("the user writes a short duration into the Lease of resource %d",
				func(l *leaseObject) { l.duration = 1 })
			edit("the user writes a day as duration into the Lease of resource %d",
				func(l *leaseObject) { l.duration = day })
			edit("the user writes epoch 0 into the Lease of resource %d", func(l *leaseObject) {
				l.epoch = lowerEpoch
				l.released = false
			})
			edit("the user writes epoch 2147483647 into the Lease of resource %d",
				func(l *leaseObject) {
					l.epoch = lastEpoch
					l.released = false
				})
		}
		if m.restored {
			edit("the user writes an old, released copy over the Lease of resource %d",
				func(l *leaseObject) {
					l.holder = 0
					l.released = true
					l.epoch = lowerEpoch
				})
		}
	}
}
