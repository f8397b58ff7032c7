package main

import (
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// warnUndecoded names the values that the output lacks, because they can't be decoded. It
// writes to standard error, so that JSON output stays valid.
func warnUndecoded(c *cobra.Command, td *v1alpha1.TauDaemon) {
	for _, problem := range []string{td.Undecoded.Spec, td.Undecoded.Status} {
		if problem != "" {
			c.PrintErrf("warning: TauDaemon %s/%s is shown in part, because %s\n", td.Namespace, td.Name, problem)
		}
	}
}
