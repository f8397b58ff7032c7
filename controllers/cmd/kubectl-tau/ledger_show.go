package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// showCommand runs taud ledger show in the agent's pod, which validates the flags.
func showCommand(p *plugin) *cobra.Command {
	c := &cobra.Command{
		Use: "show NAME", Short: "Print the ledger's records", Args: cobra.ExactArgs(1), ValidArgsFunction: p.names,
		RunE: func(c *cobra.Command, args []string) error {
			flags := givenFlags(c, "kind", "from", "limit", "from-tick", "to-tick", "since", "until", "follow")
			if p.output.structured() {
				if p.output.name != formatJSON { // The records are hashed, so their bytes must not change.
					return fmt.Errorf("--output: expected json for records, found %s", p.output.name)
				}
				flags = append(flags, "--json")
				c.SetOut(terminal.Exact(c.OutOrStdout()))
			}
			return p.onLedger(c, args[0], []string{"show"}, flags)
		},
	}
	f := c.Flags()
	f.StringSlice("kind", nil, "only these kinds: boot, tick, step, outcome, command, snapshot, shutdown")
	f.Uint64("from", 0, "the number of the first record to print")
	f.Uint64("limit", 0, "maximum number of records (0: all)")
	f.Uint64("from-tick", 0, "only records of this tick and later")
	f.Uint64("to-tick", 0, "only records of this tick and earlier (0: no limit)")
	f.String("since", "", "only records at or after a time (2026-01-02T15:04:05Z) or an age (24h)")
	f.String("until", "", "only records up to this time or age")
	f.BoolP("follow", "f", false, "follow new records until interrupted")
	f.VarP(&p.output, "output", "o", "output format: json")
	p.jsonFlag(c)
	return c
}

// givenFlags returns those of the named flags that the user has set, as arguments for taud.
func givenFlags(c *cobra.Command, names ...string) (args []string) {
	for _, name := range names {
		f := c.Flag(name)
		if !f.Changed {
			continue
		}
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		args = append(args, "--"+name+"="+value)
	}
	return args
}
