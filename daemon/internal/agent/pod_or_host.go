package agent

import (
	"cmp"
	"context"
	"os"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
)

// platform is what differs between a daemon in a pod and one on a host. A run chooses it once, in
// findPlatform. Each method stands beside the rule that it belongs to.
type platform interface {
	// podUID identifies the pod. It is "" on a host, where the process may exit because nothing restarts it.
	podUID() string
	// occupy keeps other daemons away from the agent's state folder.
	occupy(d *daemon, manifest string) error
	// loadHistory sets d.known to what is remembered of the agent outside its volume.
	loadHistory(ctx context.Context, d *daemon) error
	// pollPolicy follows the agent's RiskPolicy until the run ends. It returns nil if there can be none.
	pollPolicy(ctx context.Context, d *daemon) riskpolicy.Source
	// resourceReader returns gate.Inputs.Resource for the agent with that name, or nil if it has no resource.
	resourceReader(name string) func(context.Context) (*lease.Resource, error)
	// prove returns a function that reports whether the user's specs still lack their proof, or nil if they
	// have it. It does not block.
	prove(ctx context.Context, d *daemon, request *proof.Request) (unproven func() bool)
	// acquire waits until this daemon is the only one that may write records and submit orders.
	acquire(ctx context.Context, d *daemon) (lease.Leadership, error)
	// announce keeps reporting d.announced without that right, until d.closers[notices] is closed.
	announce(ctx context.Context, d *daemon)
	// acquireForHalt returns halted.Acquire for a halt with the report r.
	acquireForHalt(d *daemon, r v1alpha1.Report) func(context.Context) (lease.Leadership, error)
}

// inPod is the platform of a daemon that an operator runs. Its Lease fences it and remembers its ledger.
type inPod struct {
	uid string
	// api is nil if the pod can't reach its Lease at all. The daemon then only halts.
	api lease.API
}

// onHost is the platform outside Kubernetes. File locks fence the daemon, and nothing remembers its ledger.
type onHost struct {
	// prover proves the user's specs.
	prover func(context.Context, *proof.Request) proof.Result
}

// FindLease returns the client for a pod's Lease, and the pod's UID. Outside a pod it returns neither.
type FindLease func(getenv func(string) string) (api lease.API, podUID string, err error)

// keepLeaseClient returns a FindLease that calls find only until it has a client. A new client would
// open new connections and read the whole RiskPolicy again. A daemon usually starts over because the
// API server is overloaded, which is the worst time for that.
func keepLeaseClient(find FindLease) FindLease {
	var api lease.API
	var podUID string
	return func(getenv func(string) string) (_ lease.API, _ string, err error) {
		if api == nil {
			api, podUID, err = find(getenv)
		}
		return api, podUID, err
	}
}

// findPlatform returns the platform of this process. It returns one even with an error.
func findPlatform(o *Options) (platform, error) {
	api, uid, err := o.Lease(os.Getenv)
	uid = cmp.Or(uid, os.Getenv(lease.EnvPodUID))
	if api == nil && (err == nil || uid == "") {
		return onHost{runProver}, err
	}
	return inPod{uid, api}, err
}

func (p inPod) podUID() string { return p.uid }
func (onHost) podUID() string  { return "" }

func (p inPod) resourceReader(name string) func(context.Context) (*lease.Resource, error) {
	return func(ctx context.Context) (*lease.Resource, error) { return p.api.Resource(ctx, name) }
}

func (onHost) resourceReader(string) func(context.Context) (*lease.Resource, error) { return nil }
