package agent

import (
	"context"
	"os"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
)

// pollPolicy polls the RiskPolicy of the pod's namespace.
func (p inPod) pollPolicy(ctx context.Context, d *daemon) riskpolicy.Source {
	poller := d.newPoller(p.api.RiskPolicy)
	d.closers.startJob(ctx, policyPoller, poller.Run)
	return poller
}

// pollPolicy returns nil, unless the manifest's file has a policy.
func (onHost) pollPolicy(ctx context.Context, d *daemon) riskpolicy.Source {
	c := d.Config
	if c.Policy == nil && c.BadPolicy == nil {
		return nil
	}
	poller := d.newPoller(func(context.Context) (*v1alpha1.RiskPolicy, error) { return c.Policy, c.BadPolicy })
	poller.Poll(ctx) // It can't block, and the first tick must not miss it.
	d.closers.startJob(ctx, policyPoller, poller.Run)
	return poller
}

func (d *daemon) newPoller(get func(context.Context) (*v1alpha1.RiskPolicy, error)) *policy.Poller {
	return policy.NewPoller(policy.Options{
		Get: get, Agent: d.Config.Resource, OwnSpecs: !d.proofRequest().Bundled(),
		Required: os.Getenv(agentspec.EnvRequirePolicy) != "", Now: d.host.clock().Boot, Log: d.log.WithName("policy"),
	})
}

// CheckPolicy returns why the RiskPolicy in the manifest's file is invalid, or how the agent is outside
// it. It returns nil if the file has none.
func (s *Setup) CheckPolicy() error { return s.Config.CheckPolicy(!s.proofRequest().Bundled()) }

// CheckPolicy is [Setup.CheckPolicy] for a backtest, which has no Setup.
func CheckPolicy(c *config.Config) error {
	if !c.Bound() {
		return c.BadPolicy
	}
	texts, err := specfiles.Of(c).Read()
	if err != nil {
		return err
	}
	return (&Setup{Config: c, Texts: texts}).CheckPolicy()
}
