package core

// This file holds the whole rule of a position that the account no longer has. A person may have
// sold it at the exchange, or withdrawn it. The daemon can never sell it then.
//
//  1. The account holds less than the position. That is the anomaly BalanceLow, so a sell is owed.
//     It sells what is there.
//  2. If coins stay missing for GoneAfterMS, the anomaly is PositionGone. Its quarantine has an
//     incident of its own, which waits for a person. Coins that come back are sold. Coins that
//     another order holds are not missing.
//  3. A release that names this incident writes off the coins that are missing at that moment. A
//     command record says so. No other release writes anything off.
//
// The daemon does not know what the coins brought. They are booked as sold at the last good price,
// but at no more than they were bought for. Nothing is burned for that round trip.

// GoneAfterMS is for how many milliseconds coins must be missing until a person is asked. A venue
// may show a buy in its balances only some seconds later.
const GoneAfterMS = 60_000

// Missing returns the part of the position that must be sold and is not in the account, as it would
// be written off. It returns zero if nothing is missing, or if that is not known.
func Missing(s *State, o *Observation) Fill {
	there, err := o.Account.Base.Add(o.Account.Held)
	if s.Exit == "" || unresolved(s, o) || o.Account.Err != "" || err != nil || there >= s.Position.Qty {
		return Fill{}
	}
	return Fill{Qty: s.Position.Qty - max(there, 0), Price: min(s.LastPrice, s.Position.Entry)}
}

// WrittenOffBy reports whether the release of an incident writes off what is missing.
func (q *Quarantine) WrittenOffBy(incident string) bool {
	return q.Reason == PositionGone && q.Incident == incident
}

// writeOff returns the state without the missing coins. It returns s as it is if they do not fit
// the position.
func (s State) writeOff(missing Fill) State {
	next := s
	if err := next.fill(Sell, missing); err != nil {
		return s
	}
	next.BurnArmed = false
	next.closeIfFlat()
	return next
}
