package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/clientcmd"
)

// describeError returns the message of a failed command. The client's own messages for a missing
// cluster and for missing CRDs name neither the cause nor a remedy that works.
func describeError(err error) string {
	switch {
	case errors.Is(err, clientcmd.ErrEmptyConfig):
		return "kubectl has no current cluster. Choose one with kubectl config use-context, or set KUBECONFIG"
	case meta.IsNoMatchError(err):
		return "this cluster lacks the CRDs of TauDaemon. Install the operator with make deploy, " +
			"or choose another cluster with --context"
	}
	return err.Error()
}

// noSuchAgent returns the error for a name that the namespace lacks. The usual cause is a forgotten
// -n, so the error names the namespaces that have such an agent.
func (p *plugin) noSuchAgent(ctx context.Context, name string) error {
	all, _ := p.agents(ctx, true) // Not every user may list all namespaces.
	var flags []string
	for i := range all {
		if all[i].Name == name {
			flags = append(flags, "-n "+all[i].Namespace)
		}
	}
	advice := "list them with kubectl tau status, or choose another namespace with -n"
	if len(flags) > 0 {
		advice = "did you mean " + strings.Join(flags, " or ") + "?"
	}
	return fmt.Errorf("no TauDaemon %q in namespace %q; %s", name, p.namespace, advice)
}
