package plan

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rules for the operator's copies of a daemon's books, which are opaque
// text here. A TauDaemon's status has the books of the last report with an accepted head. A
// RiskPolicy's status has a second copy of Live books, which survives the TauDaemon's deletion. The
// editor of a TauDaemon can write neither copy. Package daemon/internal/agent/recovery decides whether a new ledger
// starts from them.

// Books returns the copy to keep in status, or nil. Paper books never displace Live ones, because an agent
// that goes back to Live must not have forgotten a real loss.
func (o *Observed) Books() *v1alpha1.BooksCopy {
	kept := o.TauDaemon.Status.Books
	displacesLive := kept != nil && desired.ModeOf(kept.Ledger) == v1alpha1.ModeLive && o.mode() != v1alpha1.ModeLive
	if r := o.ReportState.Current(); r != nil && r.Books != "" && o.HeadState.Accepted() != nil && !displacesLive {
		return &v1alpha1.BooksCopy{Ledger: o.ledger(), Text: r.Books}
	}
	return kept.DeepCopy()
}

// booksForDaemon returns Commands.Books. A daemon normally finds the books in the previous report, so
// a typical report causes no write to the Lease.
func (o *Observed) booksForDaemon(p *Plan) string {
	last := o.ReportState.Last
	if last != nil && last.Books != "" && o.HeadState.Rejected == nil && !p.NewLedger {
		return ""
	}
	folder := o.ledger()
	if p.Template != nil {
		folder = p.Template.Ledger
	}
	for _, books := range []*v1alpha1.BooksCopy{o.TauDaemon.Status.Books, o.PolicyBooks} {
		if books != nil && books.Ledger == folder {
			return books.Text
		}
	}
	return ""
}
