package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// buyAnswer is one of the two answers to a buy that waits for approval.
type buyAnswer struct {
	verb, participle, noun string
	annotation             string
	short, long            string
}

var (
	approval = buyAnswer{
		verb: "approve", participle: "approved", noun: "approval",
		annotation: v1alpha1.AnnotationApprove, short: explain.ApproveShort, long: explain.ApproveLong,
	}
	denial = buyAnswer{
		verb: "deny", participle: "denied", noun: "denial",
		annotation: v1alpha1.AnnotationDeny, short: explain.DenyShort, long: explain.DenyLong,
	}
)

// answerCommand takes one agent and an ID, so that nobody approves a buy that they have not seen.
func answerCommand(p *plugin, a buyAnswer) *cobra.Command {
	var r request
	c := &cobra.Command{
		Use: a.verb + " NAME ID", Short: a.short, Long: a.long, ValidArgsFunction: p.names,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return errors.New("expected the agent's name and the ID that kubectl tau status NAME shows")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			response, err := p.answer(c.Context(), a, args[0], args[1], r.patience)
			if err != nil {
				return err
			}
			text, err := r.format(response)
			if err != nil {
				return err
			}
			if !r.json {
				text = args[0] + ": " + text
			}
			_, err = fmt.Fprintln(c.OutOrStdout(), text)
			return err
		},
	}
	c.Flags().DurationVar(&r.patience, "wait", 2*time.Minute, "how long to wait for the daemon's response")
	c.Flags().BoolVar(&r.json, "json", false, "print the response as JSON")
	return c
}

// answer delivers an approval or a denial, and returns the daemon's response.
func (p *plugin) answer(ctx context.Context, a buyAnswer, name, id string, patience time.Duration) (response, error) {
	td, err := p.agent(ctx, name)
	if err != nil {
		return response{}, err
	}
	request, _ := p.approvals(ctx, td)
	switch request = request.At(time.Now()); {
	case request == nil || request.ID != id:
		return response{}, fmt.Errorf("nothing was %s, because %s. See kubectl tau status %s",
			a.participle, explain.NoSuchBuy(id, request != nil), name)
	case request.Approved && a == approval:
		return response{Done: true, Text: status.Request(explain.UnitsOf(string(td.Spec.Market)), request)}, nil
	}
	if err := p.annotate(ctx, td, a.annotation, strings.TrimSpace(id+" "+p.userName(ctx))); err != nil {
		return response{}, err
	}
	return p.awaitAnswer(ctx, a, td, id, patience)
}

// awaitAnswer waits until the daemon responds to an answer, or its request ends.
func (p *plugin) awaitAnswer(
	ctx context.Context, a buyAnswer, td *v1alpha1.TauDaemon, id string, patience time.Duration,
) (response, error) {
	var request *v1alpha1.BuyRequest
	var last v1alpha1.ApprovalReport
	// The response to an earlier approval of the same buy is not that to a denial.
	responded := func() bool { return last.ID == id && (a == approval || last.Denied) }
	err := wait.PollUntilContextTimeout(ctx, time.Second/4, patience, true, func(ctx context.Context) (bool, error) {
		td, err := p.agent(ctx, td.Name)
		if err != nil {
			return false, err
		}
		request, last = p.approvals(ctx, td)
		return responded() || request == nil || request.ID != id, nil
	})
	switch {
	case wait.Interrupted(err):
		return response{}, fmt.Errorf("no response yet, and the %s counts if it reaches the daemon before its "+
			"request lapses. To give it to the daemon directly, run: %s", a.noun, inPod(td, a.verb+" "+id))
	case err != nil:
		return response{}, err
	case last.ID != id:
		return response{}, fmt.Errorf("the request has ended without a response to the %s. It lapsed first, "+
			"or the daemon stopped. See kubectl tau status %s", a.noun, td.Name)
	case !responded():
		return response{}, fmt.Errorf("the denial came too late for the approved buy. "+
			"To see whether the agent has bought, run kubectl tau status %s", td.Name)
	}
	return response{Done: last.Done || a == denial, Text: last.Response}, nil
}

// approvals returns the daemon's open request, and its response to the last answer. The Lease has
// them sooner than the status, but not every user may read it.
func (p *plugin) approvals(
	ctx context.Context, td *v1alpha1.TauDaemon,
) (*v1alpha1.BuyRequest, v1alpha1.ApprovalReport) {
	if r, err := p.leaseReport(ctx, td.Name); err == nil && r != nil {
		return r.BuyRequest, r.Approval
	}
	return td.Status.BuyRequest, td.Status.Approval
}

// userName returns the user's name at the API server, or "" if that is unknown. The ledger records
// the name unverified, so an approval may proceed without it.
func (p *plugin) userName(ctx context.Context) string {
	review := &authenticationv1.SelfSubjectReview{}
	if err := p.client.Create(ctx, review); err != nil {
		return ""
	}
	return review.Status.UserInfo.Username
}
