package portfolio

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

// This file holds back an edit that gives a Live agent a limit in percent instead of basis points,
// as the operator does in a cluster. A holder runs reduce-only with its kept manifest, and a flat
// agent does not start. An agent's first start counts as an edit of all its limits.

// CheckEditedLimits returns why Run would not apply the edit that has made c, or nil. c is an agent
// of the file at path. It is compared with the agent's kept manifest, even if that came from
// another file.
func CheckEditedLimits(manifests *manifest.Cache, path string, m config.Machine, c *config.Config) error {
	m.Dir = cmp.Or(m.Dir, filepath.Dir(path)) // The paths of a kept manifest start at the original's folder.
	if reduceOnly := keptIfMistyped(manifests, c, m); reduceOnly != nil {
		return reduceOnly.Fault
	}
	return nil
}

// holdMistypedLimits gives a Fault to each agent whose edited limits must not apply.
func (p *plan) holdMistypedLimits(manifests *manifest.Cache, m config.Machine) {
	for i, edited := range p.members {
		switch reduceOnly := keptIfMistyped(manifests, edited.Config, m); {
		case reduceOnly == nil:
		case edited.MayHold():
			p.members[i] = reduceOnly
		default:
			edited.Fault = reduceOnly.Fault
		}
	}
}

// keptIfMistyped returns the agent with a Fault if edited has a mistyped limit, and otherwise nil.
// The agent has its kept manifest, if there is one.
func keptIfMistyped(manifests *manifest.Cache, edited *config.Config, m config.Machine) *agent.Member {
	spec := &edited.Resource.Spec
	kept, err := readKept(manifests, state.Of(edited), m)
	if err != nil {
		if fault := requireAccepted(agentspec.MistypedAtFirstStart(spec), m.AcceptLimits); fault != nil {
			return &agent.Member{Config: edited, Fault: fault}
		}
		return nil
	}
	fields := agentspec.EditedLimits(&kept.Config.Resource.Spec, spec)
	fault := requireAccepted(agentspec.MistypedLimits(spec, fields), m.AcceptLimits)
	if fault == nil {
		return nil
	}
	return &agent.Member{Config: agent.Fallback(kept.Config, edited), Fault: fault}
}

// requireAccepted returns an error unless flag, the value of --accept-limits, lists all limits.
func requireAccepted(limits agentspec.Limits, flag []string) error {
	if limits.AcceptedBy(flag) {
		return nil
	}
	return fmt.Errorf("%w. If you meant that, use taud run --accept-limits %s", limits.Err(), limits.Settings())
}
