package status

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// This file shows an order on a chain. Its wait for a block and for confirmations is no fault.

const lookUpTransaction = "if this lasts, check the node, and look the wallet up in a block explorer"

// Transaction describes an order on a chain in whole sentences, with its hash. It returns "" for any other
// order, and for nil.
func Transaction(o *v1alpha1.UnresolvedOrder) string {
	if o == nil || o.Transaction == nil {
		return ""
	}
	t := o.Transaction
	if t.Hash == "" {
		return explain.Sentences(explain.WithDetail("the node has not reported the "+o.Side, o.LastError))
	}
	progress := explain.Transaction(core.Side(o.Side), core.Transaction{
		State: core.TransactionState(t.State), Block: uint64(t.Block),
		Confirmations: uint64(t.Confirmations), Required: uint64(t.Required),
	})
	return explain.Sentences(explain.WithDetail(progress, o.LastError), "its transaction is "+t.Hash)
}

// transaction returns the verdict on an agent whose order on a chain is open.
func (s *Situation) transaction() HealthVerdict {
	order := s.Report.UnresolvedOrder
	if order.LastError != "" {
		action := explain.Line(lookUpTransaction)
		return HealthVerdict{
			Level:    LevelBad,
			Action:   action,
			Headline: "A transaction is not confirmed",
			Text:     Transaction(order),
		}
	}
	headlines := map[core.Side]string{core.Buy: "Buying", core.Sell: "Selling", core.Burn: "Burning"}
	return HealthVerdict{
		Level:    LevelOK,
		Action:   NothingToDo,
		Headline: headlines[core.Side(order.Side)],
		Text:     Transaction(order),
	}
}

// Reorganized reports whether the agent is quarantined because the chain has changed a booked transaction.
func Reorganized(r *v1alpha1.Report) bool {
	return r.Quarantine.Active && r.Quarantine.Reason == string(core.ChainReorganized)
}
