package simulation

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
)

const (
	// approvalEvery is the share of seeds whose agent needs approvals: one in this many.
	approvalEvery = 7
	// approvalTimeout is that of the trait.
	approvalTimeout = time.Minute
)

// approver is the owner, who approves buys.
type approver struct {
	// waiting is the request after the last tick, or nil. asked is the last one that any tick had.
	waiting, asked *core.BuyRequest
	askedAt        time.Time
	// approvals holds the IDs that the owner has approved, and unspent the last one until a buy.
	approvals []string
	unspent   string
}

// addApproval gives a script the trait approval, and events for it.
func (s *script) addApproval(r *rand.Rand) {
	s.traits = append(s.traits, "approval")
	for range 6 {
		k := kindOf(pick(r, string(ownerAway), "oldapproval"))
		s.events = slices.Insert(s.events, r.IntN(len(s.events)+1),
			event{k.name, pick(r, strings.Split(k.args, " ")...)})
	}
}

// see shows the owner the request of a tick, which may be nil.
func (o *approver) see(r *core.BuyRequest) {
	o.waiting = r
	if r != nil && (o.asked == nil || o.asked.ID != r.ID) {
		o.asked = r
		o.askedAt = time.Now()
	}
}

// approveIfAsked approves each request once, unless the owner is away.
func (w *world) approveIfAsked() {
	o := &w.approver
	if o.waiting == nil || slices.Contains(o.approvals, o.waiting.ID) || w.during(ownerAway) {
		return
	}
	o.approvals = append(o.approvals, o.waiting.ID)
	o.unspent = o.waiting.ID
	w.deliverApproval(o.unspent, w.has("cluster") && len(o.approvals)%2 == 1)
}

// repeatApproval delivers the owner's first approval again, as GitOps or a restored folder would.
func (w *world) repeatApproval(via string) {
	if len(w.approver.approvals) > 0 {
		w.deliverApproval(w.approver.approvals[0], w.has("cluster") && via == "lease")
	}
}

func (w *world) deliverApproval(id string, annotation bool) {
	w.logf("APPROVE %s", id)
	if !annotation {
		w.request(command.Request{Approve: id, By: "owner"})
		return
	}
	c := w.cluster.commands
	c.Approve = id + " owner"
	w.setCommands(c)
}

// wasApproved lets each approval cover one buy, that of its own request.
func wasApproved(w *world, s *submission) error {
	if s.side != core.Buy || !w.has("approval") {
		return nil
	}
	o := &w.approver
	covered := o.asked != nil && o.unspent == o.asked.ID
	age := time.Since(o.askedAt)
	o.unspent = ""
	return cmp.Or(
		expect(covered, "expected no buy without an unused approval of the last request, found %s", s.id),
		expect(w.stepped || age <= approvalTimeout+commandTime,
			"expected no buy after the timeout, found %s, %v after its request", s.id, age),
	)
}
