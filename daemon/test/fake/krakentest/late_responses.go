package krakentest

import "time"

// This file holds the history from which the server answers while Rules.OldStatus or Rules.OldBalances
// is set. A change that happened before a rule was set is never hidden.

// past is something as it was until some time.
type past[T any] struct {
	until time.Time
	value T
}

// asOf returns the value that a history had at a time, or current if nothing has changed since.
func asOf[T any](history []past[T], at time.Time, current T) T {
	for _, p := range history {
		if p.until.After(at) {
			return p.value
		}
	}
	return current
}

// rememberBalances keeps the balances before they change.
func (s *Server) rememberBalances() {
	if s.rules.OldBalances > 0 {
		s.pastBalances = append(s.pastBalances, past[map[string]any]{s.options.Now(), s.currentBalances()})
	}
}

// remember keeps an order and the balances before they change.
func (s *Server) remember(o *Order) {
	s.rememberBalances()
	if s.rules.OldStatus > 0 {
		s.pastOrders[o.TxID] = append(s.pastOrders[o.TxID], past[*Order]{s.options.Now(), new(*o)})
	}
}

// asShown returns an order as it was Rules.OldStatus ago, or as it was accepted if it is younger.
func (s *Server) asShown(o *Order) *Order {
	return asOf(s.pastOrders[o.TxID], s.options.Now().Add(-s.rules.OldStatus), o)
}

// balanceEx returns the balances as they were Rules.OldBalances ago.
func (s *Server) balanceEx() map[string]any {
	return asOf(s.pastBalances, s.options.Now().Add(-s.rules.OldBalances), s.currentBalances())
}
