package controllers

import (
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// correctOldStatus corrects what earlier releases have stored in a status. It runs before anything
// reads the status of a loaded resource, so no other code needs to know those releases.
//
// Version 0.6.0 called recorded prices real. If the status says that the pod runs this very manifest on
// real prices although they are recorded, they become simulated, so that the agent keeps its ledger's
// folder: see desired.LedgerFolder.
func correctOldStatus(td *v1alpha1.TauDaemon) {
	s := &td.Status
	calledReal := s.FirstPrices == v1alpha1.PricesReal && s.Prices == v1alpha1.PricesReal
	// In these states, an edit from real prices may still be under way, or the daemon may have found real ones.
	unsettled := []v1alpha1.State{v1alpha1.StatePending, v1alpha1.StateStalled, v1alpha1.StateHalted}
	applied := s.ObservedGeneration == td.Generation && !slices.Contains(unsettled, s.State)
	if calledReal && applied && agentspec.HasReplay(&td.Spec) {
		s.FirstPrices = v1alpha1.PricesSimulated
		s.Prices = v1alpha1.PricesSimulated
	}
}
