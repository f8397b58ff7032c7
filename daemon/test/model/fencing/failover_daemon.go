package fencing

func (p *instance) trades() bool { return p.stage == running || p.stage == buying }

// end closes the ledger and gives up the Lease. The next run finds an unsent buy cancelled.
func (p *instance) end(next stage) {
	if p.stage == buying {
		p.position = false
	}
	*p = instance{volume: p.volume, stage: next, reported: p.reported, ran: p.ran}
}

// fail offers what can go wrong with instance i, other than a delay.
func (s failover) fail(i int, to offer) {
	if s.of[i].stage == absent {
		return
	}
	n := s
	n.of[i].end(dark)
	to(n, step{"pod %d loses power", i})
	n.of[i].end(opening)
	to(n, step{"pod %d starts again", i})
	n = s
	n.of[i].leads = false
	to(n, step{"pod %d is paused or cut off until its deadline has passed", i})
}

// archive is archive.Writer. It runs while the ledger is open, with or without the Lease.
func (m failoverModel) archive(s failover, i int, to offer) {
	p := &s.of[i]
	refused := p.stale && m.archiveFence
	switch {
	case p.stage < opened || p.stage == superseded:
	case refused:
		p.marked = !p.provisional
		p.end(opening)
		to(s, step{"pod %d finds the other's record in the archive", i})
	case p.pending:
		p.pending = false
		p.stale = false
		s.of[1-i].stale = true
		s.archivedPosition = p.position
		to(s, step{"pod %d archives its records", i})
	}
}

// daemon is the startup of package agent. A restore precedes the Lease, and is repeated if the
// archive has grown by the time of the boot record.
func (m failoverModel) daemon(s failover, i int, to offer) {
	p := &s.of[i]
	free := !p.leads && !s.of[1-i].leads
	switch {
	case p.stage == opening && p.marked && !m.rejoin:
		p.stage = superseded
		to(s, step{"pod %d halts as superseded", i})
	case p.stage == opening && (p.provisional || p.behind || p.marked):
		// The files of a confirmed ledger stay on the volume, in a subfolder.
		p.volume = volume{provisional: true, position: s.archivedPosition}
		p.stage = opened
		to(s, step{"pod %d restores its ledger", i})
	case p.stage == opening:
		p.stage = opened
		to(s, step{"pod %d opens its ledger", i})
	case p.stage == opened && free && p.overtaken && m.reopen:
		s.take(i)
		p.end(opening)
		to(s, step{"pod %d takes the Lease, finds that another has led, and starts over", i})
	case p.stage == opened && free:
		s.take(i)
		p.pending = true
		p.stage = claiming
		if !p.provisional {
			m.run(&s, i)
		}
		to(s, step{"pod %d takes the Lease and writes its boot record", i})
	case p.stage == claiming && !p.pending:
		m.run(&s, i)
		to(s, step{"pod %d confirms its restored ledger", i})
	case (p.stage == claiming || p.trades()) && !p.leads:
		p.end(opening)
		to(s, step{"pod %d has lost the Lease and starts over", i})
	}
}

func (s *failover) take(i int) {
	p := &s.of[i]
	p.leads = true
	p.reported = false
	p.overtaken = false
	rival := &s.of[1-i]
	rival.reported = false
	rival.skipped = true
	rival.overtaken = rival.stage == opened
	s.epochs = min(s.epochs+1, 2)
}

// run is startup reconciliation. It books lost sales, and never a buy.
func (m failoverModel) run(s *failover, i int) {
	p := &s.of[i]
	if p.provisional || m.relist && p.skipped {
		p.position = p.position && s.held
	}
	p.skipped = !p.leads // Past the deadline, another daemon may sell after this list.
	p.provisional = false
	p.stage = running
}

// report writes the phase and the archived head to the Lease.
func (s failover) report(i int, to offer) {
	n := s
	p := &n.of[i]
	if !p.leads || p.stage == claiming {
		return
	}
	p.reported = true
	p.ran = p.trades()
	p.behind = false
	rival := &n.of[1-i]
	rival.ran = false
	rival.behind = rival.stale
	if n != s {
		to(n, step{"pod %d reports", i})
	}
}

// trade is execution.Executor.Submit: only a buy waits until its intent is archived.
func (m failoverModel) trade(s failover, i int, to offer) {
	p := &s.of[i]
	switch {
	case !p.leads && m.leaseFence:
	case p.stage == running && p.position:
		s.oversold = !s.held
		s.held = false
		p.position = false
		p.pending = true
		to(s, step{"pod %d sells", i})
	case p.stage == running:
		p.stage = buying
		p.position = true
		p.pending = true
		to(s, step{"pod %d records an intent to buy", i})
	case p.stage == buying && !p.pending:
		s.overbought = s.held
		s.held = true
		p.stage = running
		p.pending = true
		to(s, step{"pod %d buys", i})
	}
}
