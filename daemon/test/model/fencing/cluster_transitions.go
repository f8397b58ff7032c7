package fencing

// cluster adds what Kubernetes and the operator can do in s.
func (m *model) cluster(s *state, all *moves) {
	for i := range s.process {
		if m.pods[i] != none {
			m.kubelet(s, i, all)
			m.statefulSet(s, i, all)
		}
	}
	for r := range s.resource {
		if m.has(r) {
			m.collectGarbage(s, r, all)
			if s.operator && s.resource[r] {
				m.reconcile(s, r, all)
			}
			m.finishLateLease(s, r, all)
		}
	}
}

func (m *model) kubelet(s *state, i int, all *moves) {
	p := &s.process[i]
	n := *s
	switch {
	case p.pod && p.phase == off:
		n.process[i].phase = starting
		all.add(n, "pod %d starts", i)
	case !p.pod && p.phase != off && p.link == connected:
		n.end(i)
		all.add(n, "pod %d is killed by its kubelet, since its object is gone", i)
	case p.pod && !s.replicas[m.pods[i]] && p.link == connected:
		n.end(i)
		n.process[i].pod = false
		all.add(n, "pod %d is deleted in order", i)
	}
}

// statefulSet makes pod i if its resource should have a pod and has none.
func (m *model) statefulSet(s *state, i int, all *moves) {
	r := m.pods[i]
	if !s.replicas[r] || s.process[i].pod || s.process[i].phase != off || m.hasPod(s, r) {
		return
	}
	for _, longer := range []bool{false, true} {
		if longer && (s.faultFree || !m.durations) {
			continue
		}
		n := *s
		n.process[i] = process{pod: true, phase: starting, long: longer}
		m.learnDuration(&n, n.process[i].duration())
		if n.lease[r].holder == uint8(i)+1 {
			n.lease[r].holder = other // the holder's name held the old pod's UID
		}
		all.add(n, "pod %d is made", i)
		if m.unreadable && !s.faultFree && !longer {
			n.process[i].unreadable = true
			all.add(n, "pod %d is made, with a configuration that cannot be read", i)
		}
	}
}

func (m *model) hasPod(s *state, resource uint8) bool {
	for i := range s.process {
		if s.process[i].pod && m.pods[i] == resource {
			return true
		}
	}
	return false
}

// learnDuration notes a lease duration that the operator saw in a configuration or on a Lease.
func (m *model) learnDuration(s *state, d uint8) {
	if m.operatorDuration && m.oneAccount && m.durations {
		s.maxDuration = max(s.maxDuration, min(d, long))
	}
}

func (m *model) collectGarbage(s *state, r int, all *moves) {
	l := &s.lease[r]
	if (!s.resource[r] || l.oldOwner) && l.exists && l.owned {
		n := *s
		n.lease[r] = leaseObject{}
		n.leaseChanged(m, uint8(r))
		all.addPromptly(n, "the garbage collector deletes the Lease of resource %d", r)
	}
	if !s.resource[r] && s.replicas[r] && (!l.exists || l.owned) {
		n := *s
		n.replicas[r] = false
		all.add(n, "the garbage collector deletes the StatefulSet of resource %d", r)
	}
}

// reconcile is one pass of the operator over resource r.
func (m *model) reconcile(s *state, r int, all *moves) {
	if s.lease[r].oldOwner {
		return
	}
	if m.oneAccount && !m.mayHaveAccount(s, r, all) {
		return
	}
	n := *s
	if !s.lease[r].exists {
		released := m.firstReleased && !m.oneAccount && !s.hadVolume && !s.hadEpoch
		l := leaseObject{exists: true, owned: true, duration: s.maxDuration, released: released}
		if r != 0 || s.statusEpoch {
			l.epoch = highestEpoch
		}
		n.lease[r] = l
		if r == 0 && m.firstReleased {
			n.hadVolume = true
		}
		n.leaseChanged(m, uint8(r))
		all.addPromptly(n, "the operator makes the Lease of resource %d", r)
		if m.lateOperator && s.lateLease == 0 && !s.faultFree {
			n = *s
			n.lateLease = uint8(r) + 1
			all.addPromptly(n, "an operator decides to make the Lease of resource %d and is held up", r)
		}
		return
	}
	if r == 0 && s.lease[0].epoch == highestEpoch && !s.statusEpoch && s.position {
		n.statusEpoch = true
		n.hadEpoch = m.firstReleased
		all.addPromptly(n, "the operator notes the epoch of resource %d", r)
	}
	if n = *s; !s.replicas[r] {
		n.replicas[r] = true
		all.addPromptly(n, "the operator starts resource %d", r)
	}
}

// mayHaveAccount reports whether resource r may have the account that both resources name. If not,
// the operator stops resource r.
func (m *model) mayHaveAccount(s *state, r int, all *moves) bool {
	rival := 1 - r
	var inUse bool
	if m.oneLease || m.oldestFirst {
		inUse = !s.lease[r].exists &&
			(m.oneLease && s.lease[rival].exists || m.oldestFirst && s.resource[rival] && int(s.oldest) == rival)
	} else {
		inUse = s.claim == uint8(rival)+1 && s.resource[rival]
		if !inUse && s.claim != uint8(r)+1 {
			if !m.hasPod(s, uint8(rival)) {
				n := *s
				n.claim = uint8(r) + 1
				all.addPromptly(n, "the operator gives the account to resource %d", r)
			}
			return false
		}
	}
	if inUse && s.replicas[r] {
		n := *s
		n.replicas[r] = false
		all.addPromptly(n, "the operator stops resource %d, since its account is in use", r)
	}
	return !inUse
}

// finishLateLease lets the operator that was held up make the Lease that it had decided on.
func (m *model) finishLateLease(s *state, r int, all *moves) {
	if s.lateLease != uint8(r)+1 {
		return
	}
	n := *s
	n.lateLease = 0
	n.lateOrphan = false
	if !s.lease[r].exists {
		n.lease[r] = leaseObject{exists: true, owned: true, epoch: highestEpoch, oldOwner: s.lateOrphan}
		n.leaseChanged(m, uint8(r))
	}
	all.add(n, "the operator that was held up makes the Lease of resource %d", r)
}
