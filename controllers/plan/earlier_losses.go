package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file keeps a new name or market from getting unused loss limits unnoticed. It is the cluster's
// counterpart of --new-budget on a host.
//
//  1. While a Live ledger has used a part of a loss limit, its volume claim has a note of that. The note
//     changes only when the loss does, and is written before the agent goes or changes its mode.
//  2. A Live ledger that has never traded buys nothing while another ledger has a note on its account or
//     API key. A ledger that has traded already has a budget, so no other ledger's losses stop it.
//  3. Only the ledger that runs writes its note. So a note that the user removes stays away, unless the
//     user goes back to that name and market.

// ObserveEarlierLosses sets o.EarlierLosses from the notes on some claims of the namespace, which may
// repeat. Call ObserveHead first.
func (o *Observed) ObserveEarlierLosses(claims []corev1.PersistentVolumeClaim) {
	td := o.TauDaemon
	account := desired.AccountDigest(td)
	if len(claims) == 0 || account == "" || o.Stop.Why != "" || o.hasTraded() {
		return
	}
	own := desired.LedgerFolder(td)
	var losses, names []string
	for i := range claims {
		claim := &claims[i]
		agent := claim.Labels[desired.LabelName]
		for folder, note := range desired.LossNotesOf(claim) {
			if agent == td.Name && folder == own {
				return // this ledger has traded
			}
			if note.Account == account || note.Key != "" && note.Key == o.APIKey.ID {
				losses = append(losses, describeLoss(agent, note))
				names = append(names, claim.Name)
			}
		}
	}
	if len(losses) == 0 {
		return
	}
	slices.Sort(losses)
	slices.Sort(names)
	o.EarlierLosses = fmt.Sprintf("the agent buys nothing, because it would start with unused loss limits on an "+
		"account where %s. To continue that budget, go back to that name and market. To start a new budget, run "+
		"kubectl annotate pvc %s -n %s %s-", strings.Join(slices.Compact(losses), ", and "),
		strings.Join(slices.Compact(names), " "), td.Namespace, desired.AnnotationLosses)
}

func describeLoss(agent string, note desired.LossNote) string {
	amount := note.InTotal
	period := "in total"
	if amount == "" {
		amount = note.InDay
		period = "in its last 24 hours"
	}
	if v, err := fixed.Parse(amount); err == nil && v >= fixed.One { // a smaller amount may be in bitcoins
		const cent = fixed.One / 100
		amount = (v - v%cent).String()
	}
	_, quote, _ := strings.Cut(string(note.Market), "/")
	lost := strings.TrimSpace(amount + " " + quote)
	text := fmt.Sprintf("the agent %s has lost %s %s", agent, lost, period)
	if note.Market != "" { // an agent on a pool need not name one
		text += " on " + string(note.Market)
	}
	return text
}

// hasTraded reports whether the ledger that the spec asks for is known to have had a position.
func (o *Observed) hasTraded() bool {
	if o.ledger() != desired.LedgerFolder(o.TauDaemon) {
		return false
	}
	position := o.TauDaemon.Status.Position
	if o.TauDaemon.Status.Mode != v1alpha1.ModeLive {
		position = nil
	}
	if r := o.reportOfLedger(); r != nil && r.Position.Quantity != "" {
		position = &r.Position
	}
	if position == nil {
		return false
	}
	result, err := fixed.Parse(position.RealizedPnL)
	return LastHeld(position) != "" || err == nil && result != 0
}

// reportOfLedger returns the last report if it has the witnessed ledger of the running mode and market, or
// else nil. An adopted Lease may have the report of another ledger.
func (o *Observed) reportOfLedger() *v1alpha1.Report {
	r := o.ReportState.Last
	w := &o.HeadState
	if r == nil || r.Ledger == nil || w.Rejected != nil {
		return nil
	}
	if w.Accepted() == nil && (w.Before == nil || w.Before.Origin != r.Ledger.Origin) {
		return nil
	}
	return r
}

// lossNotes returns the notes that the claim should have.
func (o *Observed) lossNotes() desired.LossNotes {
	notes := desired.LossNotes{}
	maps.Copy(notes, desired.DecodeLossNotes(o.carriedLosses()))
	maps.Copy(notes, desired.LossNotesOf(o.Claim))
	account := desired.AccountDigest(o.TauDaemon)
	r := o.reportOfLedger()
	// An agent that has lost its account to another one would otherwise write a removed note again.
	if r == nil || r.Losses == nil || o.mode() != v1alpha1.ModeLive || account == "" || o.accountInUse() {
		return notes
	}
	// A resume may have counted the losses of the earlier agent. A note of them would end this one's wait.
	if o.EarlierLosses != "" {
		return notes
	}
	total, err := fixed.Parse(r.Losses.LostInTotal)
	if err != nil {
		return notes // an unknown loss erases no known one
	}
	note := desired.LossNote{Market: o.TauDaemon.Spec.Market, Account: account, Key: o.APIKey.ID}
	if note.Key == "" {
		note.Key = notes[o.ledger()].Key
	}
	if total > 0 {
		note.InTotal = total.String()
	}
	if day, err := fixed.Parse(r.Losses.LostInDay); err == nil && day > 0 {
		note.InDay = day.String()
	}
	notes[o.ledger()] = note
	if note.InTotal == "" && note.InDay == "" {
		delete(notes, o.ledger())
	}
	return notes
}

// claimNotesDue returns Plan.ClaimNotes.
func (o *Observed) claimNotesDue() map[string]string {
	if o.Claim == nil || o.Claim.DeletionTimestamp != nil {
		return nil
	}
	due := map[string]string{}
	if notes := o.lossNotes(); !maps.Equal(notes, desired.LossNotesOf(o.Claim)) {
		due[desired.AnnotationLosses] = notes.Encode()
	}
	if account := o.accountNoteDue(); account != "" {
		due[desired.AnnotationAccount] = account
	}
	if note := o.switchNote(); note != o.Claim.Annotations[desired.AnnotationLeavingLive] {
		due[desired.AnnotationLeavingLive] = note
	}
	if len(due) == 0 {
		return nil
	}
	return due
}
