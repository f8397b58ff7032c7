package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

func TestLookupErrorNamesTheMistake(t *testing.T) {
	elsewhere := live("eth", 0)
	elsewhere.Namespace = "trading"
	p := clusterOf(t, interceptor.Funcs{}, elsewhere)
	for command, want := range map[string]string{
		"flatten eth":                 `no TauDaemon "eth" in namespace "agents"; did you mean -n trading?`,
		"flatten btc":                 "list them with kubectl tau status",
		"flatten --all":               `namespace "agents" has no TauDaemon; use -n`,
		"status taudaemon/eth":        `such as eth, found "taudaemon/eth"`,
		"kill-switch Pause":           "Use -n if you meant another namespace",
		"ledger backup eth missing/b": "missing: no such file",
	} {
		expect(t, p, command, false, want)
	}
}

func TestDescribeErrorExplainsAMissingClusterAndMissingCRDs(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	args := []string{"status", "--kubeconfig", os.DevNull}
	for want, err := range map[string]error{
		"kubectl has no current cluster": usage.Execute(t.Context(), newRoot(&plugin{}), args),
		"this cluster lacks the CRDs":    fmt.Errorf("eth: %w", &meta.NoResourceMatchError{}),
	} {
		if got := describeError(err); !strings.HasPrefix(got, want) {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}
