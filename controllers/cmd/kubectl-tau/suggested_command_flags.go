package main

import (
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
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
		flags := []suggest.Flag{suggest.Namespace(c.Flag("namespace").Value.String())}
		for _, name := range []string{"context", "cluster", "kubeconfig"} { // never a credential
			flags = append(flags, suggest.Flag{Name: "--" + name, Value: c.Flag(name).Value.String()})
		}
		return suggest.Kubectl(text, agent, flags...)
	})
}

// inNamespace adds an agent's namespace to the commands in a text about one of several agents.
func inNamespace(text string, td *v1alpha1.TauDaemon) string {
	return suggest.Kubectl(text, td.Name, suggest.Namespace(td.Namespace))
}
