package core

// This file holds the complete rule for StrategyParams.SilentTicks after an edit of the strategy:
//
//   - Only a strategy that has worked can fall silent. An edited strategy that has never responded is
//     probably a typo, so its silence sells nothing. Every other exit still applies.
//   - The first valid response or pushed proposal ends that, and so does undoing the edit. A restart, an
//     upgrade or a further edit does not.
//   - The first strategy of a ledger is not an edit, and the built-in signal responds at every tick.

// Edited reports whether the strategy was edited, and has not responded since.
func (s *StrategyState) Edited(p *Params) bool {
	return s.Working != "" && s.Working != p.Strategy.Digest
}

// SuspendsSilentTicks reports whether an edit keeps StrategyParams.SilentTicks from selling a position.
func (s *State) SuspendsSilentTicks(p *Params) bool {
	return s.Holds() && p.Strategy.SilentTicks > 0 && s.Strategy.Edited(p)
}

// noteResponse notes that the configured strategy works.
func (s *StrategyState) noteResponse(p *Params) {
	s.Silent = 0
	s.Working = p.Strategy.Digest
}

// noteFirstStrategy sets StrategyState.Working if the ledger lacks it, as a new one does, or one of
// another version. An edit of such a ledger's configuration may be an edit of its strategy.
func (s *State) noteFirstStrategy(b *Boot) {
	switch {
	case s.Strategy.Working != "":
	case s.Holds() && s.Config != "" && s.Config != b.Config:
		s.Strategy.Working = "unknown"
	default:
		s.Strategy.Working = b.Params.Strategy.Digest
	}
}
