package main

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestAdviceNamesTheNamespaceAndTheContext(t *testing.T) {
	td := quarantined()
	where := " -n " + td.Namespace + " --context prod"
	p := clusterOf(t, interceptor.Funcs{}, td)
	expect(t, p, "status eth"+where, true, "kubectl tau resume eth --incident q4709"+where)
	expect(t, p, "status -A --context prod", true, "kubectl tau resume eth --incident q4709"+where)
	expect(t, p, "deny eth 3f9c"+where, false, "kubectl tau status eth"+where)
	expect(t, p, "status eth --json"+where, true, `"kind": "TauDaemon"`)
}
