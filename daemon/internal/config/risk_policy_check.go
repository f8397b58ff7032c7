package config

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// CheckPolicy returns BadPolicy, or else one *agentspec.Error for each violation of Policy, joined.
// ownSpecs is as for agentspec.Violations.
func (c *Config) CheckPolicy(ownSpecs bool) error {
	if c.Policy == nil {
		return c.BadPolicy
	}
	return agentspec.Violations(c.Resource, ownSpecs, &c.Policy.Spec).Err(c.origin)
}

// Bound reports whether the manifest's file has a RiskPolicy that binds the agent.
func (c *Config) Bound() bool { return c.Policy != nil && agentspec.Bound(c.Resource, &c.Policy.Spec) }

// PolicyRequiresExchangeStop reports whether Policy binds the agent, and requires an exchange stop.
func (c *Config) PolicyRequiresExchangeStop() bool {
	return c.Bound() && c.Policy.Spec.Limits.RequireExchangeStop
}

// PolicyWarnings returns where Policy does not have the effect that the user may expect.
func (c *Config) PolicyWarnings() []string {
	if c.Policy == nil {
		return nil
	}
	if !c.Bound() {
		return []string{fmt.Sprintf("the RiskPolicy does not bind %s, which is on paper and has no allocation",
			c.Resource.Name)}
	}
	if position, _ := c.Policy.KillSwitch(); position != "" && position != v1alpha1.KillSwitchOff {
		return []string{fmt.Sprintf("the RiskPolicy's kill switch is %s, which a backtest ignores; a daemon buys "+
			"nothing until %s is Off, followed by the current Unix time", position, v1alpha1.AnnotationKillSwitch)}
	}
	return nil
}
