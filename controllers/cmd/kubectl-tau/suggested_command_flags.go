package main

import (
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/paste"
	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

// completeAdvice makes the commands that c suggests reach the same cluster and namespace as c.
func completeAdvice(c *cobra.Command) {
	printsRecords := c.Name() == "logs" || c.HasParent() && c.Parent().Name() == "ledger"
	usage.RewriteMessages(c, !printsRecords, func(text string, args []string) string {
		var agent string
		if len(args) > 0 {
			agent = args[0]
		}
		flags := []paste.Flag{paste.Namespace(c.Flag("namespace").Value.String())}
		for _, name := range []string{"context", "cluster", "kubeconfig"} { // never a credential
			flags = append(flags, paste.Flag{Name: "--" + name, Value: c.Flag(name).Value.String()})
		}
		return paste.Kubectl(text, agent, flags...)
	})
}

// inNamespace adds an agent's namespace to the commands in a text about one of several agents.
func inNamespace(text string, td *v1alpha1.TauDaemon) string {
	return paste.Kubectl(text, td.Name, paste.Namespace(td.Namespace))
}
