package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"
	authenticationv1 "k8s.io/api/authentication/v1"

	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

// resolveCommand runs taud resolve in the agent's pod, which validates the statement and responds.
func resolveCommand(p *plugin) *cobra.Command {
	var patience time.Duration
	c := &cobra.Command{
		Use: "resolve NAME ORDER-ID", Short: "State the outcome of an order whose status the venue does not report",
		Long: "State the outcome of the order that kubectl tau status shows as unresolved. " +
			"Look it up at the exchange first, and cancel\n" +
			"it there if it is still open. The ledger records the statement with your user name. " +
			"The agent must be running.",
		Args: cobra.ExactArgs(2), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			if err := usage.NeedsOneOf(c, "quantity", "fee", "base-fee"); err != nil {
				return err
			}
			review := &authenticationv1.SelfSubjectReview{}
			if err := p.client.Create(c.Context(), review); err != nil {
				return fmt.Errorf("look up your user name for the ledger: %w", err)
			}
			request := []string{"resolve", "--wait=" + patience.String(), "--by=" + review.Status.UserInfo.Username}
			request = append(request, givenFlags(c, "not-executed", "quantity", "price", "fee", "base-fee", "json")...)
			return p.taud(c, args[0], append(request, "--", args[1])...)
		},
	}
	c.Flags().Bool("not-executed", false, "nothing was filled, and the order is not open")
	c.Flags().String("quantity", "", "how many coins the order bought or sold in total")
	c.Flags().String("price", "", "the average price at which the order was executed")
	c.Flags().String("fee", "",
		"the fees and gas paid in the quote currency, such as USD (0 if you give only --base-fee)")
	c.Flags().String("base-fee", "", "the fee that the exchange took in the traded coin, such as ETH")
	// The wait is long because the daemon may poll for requests only six times per lease duration,
	// which can be minutes.
	c.Flags().DurationVar(&patience, "wait", 2*time.Minute, "how long to wait for the daemon's response")
	c.Flags().Bool("json", false, "print the response as JSON")
	c.MarkFlagsOneRequired("not-executed", "quantity")
	c.MarkFlagsMutuallyExclusive("not-executed", "quantity")
	c.MarkFlagsRequiredTogether("quantity", "price")
	c.MarkFlagsMutuallyExclusive("not-executed", "fee")
	return c
}
