package main

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestAdviceNamesTheNamespaceAndTheContext(t *testing.T) {
	const where = " -n agents --context prod"
	p := clusterOf(t, interceptor.Funcs{}, quarantined())
	for line, want := range map[string]string{
		"status eth" + where:             "kubectl tau resume eth --incident q4709" + where,
		"resume --all -A --context prod": "kubectl tau resume eth --incident q4709" + where,
		"deny eth 3f9c" + where:          "kubectl tau status eth" + where,
		"status eth --json" + where:      `"kind": "TauDaemon"`,
	} {
		if got := fmt.Sprint(execute(t, p, strings.Fields(line)...)); !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got %s", line, want, got)
		}
	}
}
