package plan

import (
	"cmp"
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rules for agents that name the same venue account. A wallet's address is public,
// so naming an account proves nothing.
//
//  1. An agent gets its account when its daemon has shown that it has the key, unless another agent has
//     been faster. status.internal.apiKeyID records that: see api_key_conflicts.go.
//  2. Until then it reserves nothing. It may start beside other such agents, but can't buy. A daemon with
//     an API key waits for its clearance, and one with a wallet is reduce-only.
//  3. An agent that was restored without its status keeps its account by the ledger on its volume claim.
//     An agent that goes to Paper gives that right up.
//  4. Every other agent on the account is halted and stopped, and is Stalled.

// OtherNamespace stands for an agent that a message must not name, because it may be another tenant's.
const OtherNamespace = "an agent in another namespace"

// accountInUse reports whether another agent has the account or the API key.
func (o *Observed) accountInUse() bool { return o.AccountUser != "" || o.APIKey.User != "" }

// showsWalletKey reports whether a daemon has shown that it has the key of the wallet in the spec. A daemon
// compares its key with the address before it takes the Lease to run. Until then it may repeat an earlier
// daemon's report, and an adopted pod may still run on another wallet.
func (o *Observed) showsWalletKey() bool {
	r := o.ReportState.Current()
	runsSpec := o.Wanted != nil && o.PodDigest() == o.Wanted.Template.Digest
	return r != nil && r.Phase == v1alpha1.PhaseRunning && o.ReportState.LeaseHeld &&
		(runsSpec || desired.HadLedgerOn(o.Claim, desired.AccountDigest(o.TauDaemon)))
}

// awaitsWallet reports whether a daemon runs, or is about to run, on a wallet that it has not got yet.
func (o *Observed) awaitsWallet(p *Plan) bool {
	live := o.mode() == v1alpha1.ModeLive || p.Template != nil && desired.ModeOf(p.Template.Ledger) == v1alpha1.ModeLive
	return live && desired.OnWallet(o.TauDaemon) && o.APIKey.Claimed() == ""
}

// accountNoteDue returns the value to write to desired.AnnotationAccount, or "". Every Live ledger gets one,
// so that its agent can't present it as a ledger of the next account that it names. A ledger that holds nothing
// for certain names no account, or it could take the account from the holder after a restore.
func (o *Observed) accountNoteDue() string {
	const none = "none"
	account := cmp.Or(desired.AccountDigest(o.TauDaemon), none)
	noted := o.Claim.Annotations[desired.AnnotationAccount]
	accepted := o.mode() == v1alpha1.ModeLive && o.HeadState.Accepted() != nil
	switch {
	case noted == "" && !accepted && !o.HeadState.Anchors.HasLive():
		return "" // the claim has no Live ledger
	case !o.live(), noted == "" && o.accountInUse(): // it went to Paper, or never got the account
		account = none
	case noted != "" && (!accepted || o.APIKey.Claimed() == ""):
		return ""
	}
	if account == noted {
		return ""
	}
	return account
}

// accountStall returns why an agent whose account is in use does not run.
func accountStall(o *Observed) *Cause {
	message := fmt.Sprintf("this agent can't trade Live, because its exchange account (%s) is in use by %s. ",
		desired.Account(o.TauDaemon), o.AccountUser)
	return &Cause{v1alpha1.ReasonAccountInUse, message + cmp.Or(o.predecessorAdvice(),
		"Only one agent may trade on an account, so delete the other one, which goes once its position is sold. "+
			"To give this agent another account instead, first set its mode to Paper and wait until status.mode "+
			"shows that")}
}

// predecessorAdvice returns the way out for an agent that waits for a deleted one, as after a rename, or "".
func (o *Observed) predecessorAdvice() string {
	if o.Predecessor == "" {
		return ""
	}
	return fmt.Sprintf("That agent was deleted, but stays until it holds no position. This agent waits, and then "+
		"starts by itself. To sell that position now, run kubectl tau flatten %[1]s -n %[2]s. To keep the coins "+
		"without a stop-loss, run kubectl tau flatten %[1]s -n %[2]s --keep-coins",
		o.Predecessor, o.TauDaemon.Namespace)
}
