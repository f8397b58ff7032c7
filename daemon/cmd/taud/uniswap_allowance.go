package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// allowanceCommand returns the command that must run before the first trade on a Uniswap V2 venue.
// The router can spend only tokens for which it has an allowance.
func allowanceCommand() *cobra.Command {
	var a cli.AgentFlags
	var base, quote string
	c := &cobra.Command{
		Use: "allowance", Short: "Allow the Uniswap V2 router to spend the account's tokens",
		Long: "Set how many of your wallet's tokens the Uniswap router in spec.venue.uniswapV2 may spend.\n" +
			"Each trade uses up some of that allowance, and 0 revokes it. The command waits until its\n" +
			"transactions are final. If a daemon uses the wallet, run it while its status shows no transaction.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, err := a.Load()
			if err != nil {
				return err
			}
			uniswap, ok := cfg.Venue.Live.(*config.UniswapV2Venue)
			if !ok {
				return fmt.Errorf("%s: expected mode Live with spec.venue.uniswapV2, found the %s venue, "+
					"which needs no allowance", a.File, cfg.Venue.Kind)
			}
			if err := cfg.CheckFiles(); err != nil {
				return err
			}
			baseAmount, err := amountFlag("base", base)
			if err != nil {
				return err
			}
			quoteAmount, err := amountFlag("quote", quote)
			if err != nil {
				return err
			}
			if baseAmount == nil && quoteAmount == nil {
				return errors.New("--base, --quote or both are required")
			}
			v, err := agent.UniswapV2Venue(uniswap, &cfg.Params)
			if err != nil {
				return err
			}
			progress := func(line string) { fmt.Fprintln(c.OutOrStdout(), line) }
			return v.Approve(c.Context(), baseAmount, quoteAmount, progress)
		},
	}
	a.AddTo(c, cli.InputFlags, cli.SelectionFlags)
	c.Flags().StringVar(&base, "base", "", "allowance of the base token, for sells, such as 10")
	c.Flags().StringVar(&quote, "quote", "", "allowance of the quote token, for buys, such as 25000")
	return c
}

// amountFlag reads an amount. It returns nil if the flag is not given.
func amountFlag(name, text string) (*fixed.Value, error) {
	if text == "" {
		return nil, nil //nolint:nilnil // no amount is none
	}
	v, err := fixed.Parse(text)
	if err == nil && v < 0 {
		err = fmt.Errorf("expected at least 0, found %s", v)
	}
	if err != nil {
		return nil, fmt.Errorf("--%s %s: %w", name, text, err)
	}
	return &v, nil
}
