package fencing

// operate is what the operator and the kubelets do about a spare.
func (m failoverModel) operate(s failover, to offer) {
	silent := func(i int) bool { return s.of[i].stage == dark }
	back := s.of[agent].leads && s.of[agent].reported && !silent(agent)
	n := s
	switch {
	case s.set && s.of[spare].ran:
		n.of = [2]instance{s.of[spare], s.of[agent]}
		n.spareObjects = spareObjects{pod: true, claim: true, former: true, epochs: 2}
		to(n, step{name: "the operator stops the agent, and the spare is pod 0 from now on"})
	case s.set && (back || silent(spare)):
		m.stopSpare(s, to)
	case !s.set && s.of[spare].stage != absent:
		n.pod = false
		n.of[spare] = instance{volume: volume{pending: s.of[spare].pending}}
		to(n, step{name: "pod 1 ends for good"})
	case silent(agent):
		s.addSpare(to)
	}
	unused := m.neverLed(s) || s.cachedUnused
	if s.claim && !s.set && (!s.pod || !m.podGone) && unused {
		s.claim = false
		to(s, step{name: "the operator deletes the spare's claim"})
	}
}

// addSpare forgets a kept claim, so there can be any number of failovers, with two pods at a time.
func (s failover) addSpare(to offer) {
	if s.of[spare].stage != absent {
		return
	}
	s.spareObjects = spareObjects{set: true, pod: true, claim: true}
	s.of[spare] = instance{stage: opening, volume: volume{provisional: true}}
	to(s, step{name: "the operator creates a spare"})
}

// stopSpare deletes the StatefulSet. The daemon runs on until its kubelet learns of that.
func (m failoverModel) stopSpare(s failover, to offer) {
	if !s.set {
		return
	}
	s.set = false
	s.cachedUnused = !m.freshLease && m.neverLed(s)
	to(s, step{name: "the operator stops the spare"})
}

func (m failoverModel) neverLed(s failover) bool {
	onlyAgent := s.of[agent].reported && (s.epochs == 1 || !m.countEpochs)
	return !s.former && (s.epochs == 0 || onlyAgent)
}
