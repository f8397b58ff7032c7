package plan

import "github.com/taudaemon/taudaemon/api/v1alpha1"

// This file holds the rules for the operator's copies of a Live daemon's books, which are opaque
// text here. A TauDaemon's status has the books of the last report with an accepted head. A
// RiskPolicy's status has a second copy, which survives the TauDaemon's deletion. The editor of a
// TauDaemon can write neither copy. daemon/loop/opening.go decides whether a new ledger starts from
// them.

// Books returns the copy to keep in status, or nil.
func (o *Observed) Books() *v1alpha1.BooksCopy {
	if r := o.ReportState.Current(); r != nil && r.Books != "" && o.HeadState.Accepted() != nil {
		return &v1alpha1.BooksCopy{Ledger: o.ledger(), Text: r.Books}
	}
	return o.TauDaemon.Status.Books.DeepCopy()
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
