package speccmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/tauprocess"
)

func specShowCommand() *cobra.Command {
	var a cli.AgentFlags
	c := &cobra.Command{
		Use:   "show [FILE | RULE]",
		Short: "Print a spec or a rule in the form that runs alike in the Tau binary",
		Args:  cobra.MaximumNArgs(1),
		Long: "Print a spec or a rule in the form that runs alike in the Tau binary. " +
			"Its first line is a comment with the command that runs it.\n" +
			"An argument with a dot or a slash is a file, and any other names a rule in spec.risk.rules. " +
			"Without an argument, print each rule after a comment with its name.",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && strings.ContainsAny(args[0], "./") {
				return showSpecFile(c.OutOrStdout(), args[0])
			}
			cfg, err := a.Load()
			if err != nil && len(args) > 0 {
				return fmt.Errorf("%q does not end with .tau, so it must name a rule of the manifest: %w", args[0], err)
			}
			if err != nil {
				return err
			}
			var names, specs []string
			for _, r := range cfg.Params.OwnerRules {
				text, err := tauprocess.Text(r.Name, []byte(r.Spec))
				if err != nil {
					return err
				}
				if len(args) > 0 && args[0] == r.Name {
					_, err := io.WriteString(c.OutOrStdout(), text)
					return err
				}
				names = append(names, r.Name)
				specs = append(specs, "# "+r.Name+"\n"+text)
			}
			switch {
			case len(names) == 0:
				return fmt.Errorf("%s: spec.risk.rules: expected a rule, found none", a.File)
			case len(args) > 0:
				return fmt.Errorf("expected one of the rules %s, found %q", strings.Join(names, ", "), args[0])
			}
			_, err = io.WriteString(c.OutOrStdout(), strings.Join(specs, "\n"))
			return err
		},
	}
	a.AddTo(c, cli.SelectionFlags)
	return c
}

func showSpecFile(w io.Writer, file string) error {
	src, err := config.ReadTauFile(file)
	if err != nil {
		return err
	}
	text, err := tauprocess.Text(file, src)
	if err != nil {
		return cli.CheckError{Err: err}
	}
	_, err = io.WriteString(w, text)
	return err
}
