package core

import (
	"slices"
	"strconv"
	"strings"
)

// This file holds the whole rule of quarantine. In quarantine the agent takes on no risk, and sells
// what it holds. Any anomaly begins one. A quarantine ends in one of two ways:
//
//   - By itself, after Params.ClearTicks ticks in a row without an anomaly, unless it is manual.
//   - By a person, who runs `kubectl tau release` or `taud release`. A release names the incident,
//     which is the quarantine's ID. If the cause lasts, a new quarantine begins in the same tick.
//
// A quarantine is manual for the codes of Code.AlwaysManual. With Params.ManualRelease, every
// quarantine begins as manual. A further code of AlwaysManual gives the quarantine a new ID, so a
// release of the old ID does nothing. No release covers a code that the person has not seen.
//
// A quarantine survives a restart. But a daemon that starts without a position waits for its first
// fresh prices. Until then stale prices are no anomaly, so these ticks count towards the end.
//
// For some ticks after the end, the failure echo may still block a buy: see guard.Echo. Nothing
// else begins or ends a quarantine.

// Quarantine is the state of quarantine.
type Quarantine struct {
	// Active: the agent takes on no risk.
	Active bool `json:"on"`
	// Incident names the quarantine, uniquely in the ledger: "q" and the tick at which it began, or
	// at which it got its newest manual reason.
	Incident string `json:"incident,omitempty"`
	// Reason is the code of the anomaly at that tick.
	Reason Code `json:"reason,omitempty"`
	// ManualReasons are the codes of AlwaysManual that the quarantine has had, with spaces between
	// them.
	ManualReasons string `json:"manual_reasons,omitempty"`
	// Since is the tick at which the quarantine began.
	Since uint64 `json:"since,omitempty"`
	// Clean counts the clean ticks in a row so far.
	Clean uint64 `json:"clean,omitempty"`
	// Manual: only a person's release ends the quarantine.
	Manual bool `json:"manual,omitempty"`
	// RiskHalted: the drawdown limit was breached. The release then resets the peak to that tick's
	// equity.
	RiskHalted bool `json:"risk_halted,omitempty"`
}

// AlwaysManual reports whether a person must release the quarantine that the code begins, whatever
// the configuration says.
func (c Code) AlwaysManual() bool {
	switch c {
	case EngineDisagreement, WitnessDisagreement, InvariantBroken, OrderAmbiguous, PositionGone, LedgerDamaged, RiskHalted:
		return true
	}
	return false
}

// after returns the quarantine after a tick with these anomalies.
func (q Quarantine) after(tick uint64, anomalies []Anomaly, p *Params) Quarantine {
	if len(anomalies) == 0 {
		if !q.Active {
			return q
		}
		if q.Clean++; !q.Manual && q.Clean >= p.ClearTicks {
			return Quarantine{}
		}
		return q
	}
	q.Clean = 0
	reason, manual := anomalies[0].Code, false
	for _, a := range anomalies {
		q.RiskHalted = q.RiskHalted || a.Code == RiskHalted
		if !a.Code.AlwaysManual() || slices.Contains(strings.Fields(q.ManualReasons), string(a.Code)) {
			continue
		}
		if !manual {
			reason, manual = a.Code, true
		}
		q.ManualReasons = strings.TrimSpace(q.ManualReasons + " " + string(a.Code))
	}
	switch {
	case !q.Active: // it begins
		q.Active, q.Since, q.Manual = true, tick, manual || p.ManualRelease
	case !manual: // the same incident goes on
		return q
	default: // a release of what was known before must not end it
		q.Manual = true
	}
	q.Incident, q.Reason = "q"+strconv.FormatUint(tick, 10), reason
	return q
}

// release ends the quarantine if a person released its incident. It reports whether a risk halt was
// among its reasons: the drawdown is then measured from the present equity.
func (f *Facts) release(incident string) (riskReleased bool) {
	if !f.quarantine.Active || incident != f.quarantine.Incident {
		return false
	}
	riskReleased = f.quarantine.RiskHalted
	f.quarantine = Quarantine{}
	return riskReleased
}
