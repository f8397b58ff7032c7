package audit

// Quarantines counts the quarantines that the audited records state. Whether each one was due is a
// decision, which only a replay checks.
type Quarantines struct {
	Count int `json:"count"`
	// Reasons counts them by the code of the anomaly with which they began.
	Reasons map[string]int `json:"reasons,omitempty"`
	// Active is true if the last one has not ended.
	Active bool `json:"active"`
}

// noteQuarantine counts the quarantine in the stated books, if it is a new one.
func (a *Auditor) noteQuarantine() {
	stated := &a.stated.Quarantine
	all := &a.report.Quarantines
	if stated.On && (!all.Active || stated.Since != a.quarantinedSince) {
		if all.Reasons == nil {
			all.Reasons = map[string]int{}
		}
		all.Count++
		all.Reasons[stated.Reason]++
	}
	all.Active = stated.On
	a.quarantinedSince = stated.Since
}
