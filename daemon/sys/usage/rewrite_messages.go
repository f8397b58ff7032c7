package usage

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// RewriteMessages passes the error and the warnings of c through rewrite, which also gets the
// arguments of c. If prose is set, so is the standard output, unless a flag selects a format for programs.
func RewriteMessages(c *cobra.Command, prose bool, rewrite func(text string, args []string) string) {
	run := c.RunE
	if run == nil {
		return
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		withArgs := func(text string) string { return rewrite(text, args) }
		c.SetErr(terminal.Rewriting(c.ErrOrStderr(), withArgs))
		if prose && !slices.ContainsFunc([]string{"json", "csv", "output"}, c.Flags().Changed) {
			c.SetOut(terminal.Rewriting(c.OutOrStdout(), withArgs))
		}
		err := run(c, args)
		if err == nil || withArgs(err.Error()) == err.Error() {
			return err
		}
		return rewrittenError{cause: err, text: withArgs(err.Error())}
	}
}

type rewrittenError struct {
	cause error
	text  string
}

func (e rewrittenError) Error() string { return e.text }

func (e rewrittenError) Unwrap() error { return e.cause }
