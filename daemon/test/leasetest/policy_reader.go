package leasetest

import (
	"context"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

// PolicyReader polls the RiskPolicy of a namespace, and remembers what it has read as a daemon does.
type PolicyReader interface {
	RiskPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error)
}

// NewPolicyReader returns the reader of the daemon whose Lease has this namespace and name.
func NewPolicyReader(t *testing.T, config *rest.Config, namespace, name string) PolicyReader {
	t.Helper()
	api, err := lease.NewClient(config, namespace, name)
	if err != nil {
		t.Fatal(err)
	}
	return api
}
