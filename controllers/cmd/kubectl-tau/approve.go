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
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// approveCommand takes one agent and an ID, so that nobody approves a buy that they have not seen.
func approveCommand(p *plugin) *cobra.Command {
	var patience time.Duration
	c := &cobra.Command{
		Use: "approve NAME ID", Short: explain.ApproveShort, Long: explain.ApproveLong, ValidArgsFunction: p.names,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return fmt.Errorf("expected the agent's name and the ID that kubectl tau status NAME shows, found %q",
					args)
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			response, err := p.approve(c.Context(), args[0], args[1], patience)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s: %s\n", args[0], terminal.Line(response))
			return err
		},
	}
	c.Flags().DurationVar(&patience, "wait", time.Minute, "how long to wait for the daemon's response")
	return c
}

// approve delivers an approval, and returns the daemon's response.
func (p *plugin) approve(ctx context.Context, name, id string, patience time.Duration) (string, error) {
	td, err := p.agent(ctx, name)
	if err != nil {
		return "", err
	}
	request, _ := p.approvals(ctx, td)
	switch request = request.At(time.Now()); {
	case request == nil || request.ID != id:
		return "", fmt.Errorf("nothing was approved, because no buy waits as %q. It has lapsed or was used, "+
			"or the ID is wrong. See kubectl tau status %s", id, name)
	case request.Approved:
		return status.Request(explain.UnitsOf(string(td.Spec.Market)), request), nil
	}
	if err := p.annotate(ctx, td, v1alpha1.AnnotationApprove, strings.TrimSpace(id+" "+p.userName(ctx))); err != nil {
		return "", err
	}

	var last v1alpha1.ApprovalReport
	err = wait.PollUntilContextTimeout(ctx, time.Second/4, patience, true, func(ctx context.Context) (bool, error) {
		td, err := p.agent(ctx, name)
		if err != nil {
			return false, err
		}
		request, last = p.approvals(ctx, td)
		return last.ID == id || request == nil || request.ID != id, nil
	})
	switch {
	case wait.Interrupted(err):
		return "", fmt.Errorf("no response yet, and the approval counts if it reaches the daemon before its request "+
			"lapses. Without an operator, run: %s", inPod(td, "approve "+id))
	case err != nil:
		return "", err
	case last.ID != id:
		return "", fmt.Errorf("the request has ended without a response to the approval. It lapsed first, "+
			"or the daemon stopped. See kubectl tau status %s", name)
	case !last.Done:
		return "", errors.New(terminal.Line(last.Response))
	}
	return last.Response, nil
}

// approvals returns the daemon's open request, and its response to the last approval. The Lease has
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
