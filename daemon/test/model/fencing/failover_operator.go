package fencing

// operate is what the operator and the kubelets do about a standby.
func (m failoverModel) operate(s failover, to offer) {
	silent := func(i int) bool { return s.of[i].stage == dark }
	back := s.of[agent].leads && s.of[agent].reported && !silent(agent)
	n := s
	switch {
	case s.set && s.of[standby].ran:
		n.of = [2]instance{s.of[standby], s.of[agent]}
		n.standbyObjects = standbyObjects{pod: true, claim: true, former: true, epochs: 2}
		to(n, step{name: "the operator stops the agent, and the standby is pod 0 from now on"})
	case s.set && (back || silent(standby)):
		m.stopStandby(s, to)
	case !s.set && s.of[standby].stage != absent:
		n.pod = false
		n.of[standby] = instance{volume: volume{pending: s.of[standby].pending}}
		to(n, step{name: "pod 1 ends for good"})
	case silent(agent):
		s.addStandby(to)
	}
	unused := m.neverLed(s) || s.cachedUnused
	if s.claim && !s.set && (!s.pod || !m.podGone) && unused {
		s.claim = false
		to(s, step{name: "the operator deletes the standby's claim"})
	}
}

// addStandby forgets a kept claim, so there can be any number of failovers, with two pods at a time.
func (s failover) addStandby(to offer) {
	if s.of[standby].stage != absent {
		return
	}
	s.standbyObjects = standbyObjects{set: true, pod: true, claim: true}
	s.of[standby] = instance{stage: opening, volume: volume{provisional: true}}
	to(s, step{name: "the operator creates a standby"})
}

// stopStandby deletes the StatefulSet. The daemon runs on until its kubelet learns of that.
func (m failoverModel) stopStandby(s failover, to offer) {
	if !s.set {
		return
	}
	s.set = false
	s.cachedUnused = !m.freshLease && m.neverLed(s)
	to(s, step{name: "the operator stops the standby"})
}

func (m failoverModel) neverLed(s failover) bool {
	onlyAgent := s.of[agent].reported && (s.epochs == 1 || !m.countEpochs)
	return !s.former && (s.epochs == 0 || onlyAgent)
}
