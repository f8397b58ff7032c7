package desired

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// Guard is why a pod may only guard a live position, as the daemon and the status show it. Such a
// pod lacks a part of the spec, and never buys.
type Guard string

// The reasons for a guard-only pod.
const (
	GuardNotAllowed Guard = "the pod runs without the fields that the operator does not allow"
	GuardNoSecrets  Guard = "the pod runs with the venue's Secret only, because the one with all Secrets did not start"
)

// RenderGuard is like Render, for a guard-only pod in mode Live. It has nothing that the lists
// don't allow.
func RenderGuard(td *v1alpha1.TauDaemon, settings Settings, specs map[string]string, lists *Allowed, why Guard) (*Agent, error) {
	td = td.DeepCopy()
	td.Spec.Mode = v1alpha1.ModeLive
	_ = lists.strip(td, settings.Image) // the caller reports it
	mounted := secretsOf
	if why == GuardNoSecrets {
		mounted = venueSecrets
	}
	agent, err := renderWith(td, settings, specs, mounted)
	if err != nil {
		return nil, err
	}
	return agent, agent.Template.setEnv(agentspec.EnvGuardOnly, string(why))
}

// HasOtherSecrets reports whether a source or the strategy needs a Secret.
func HasOtherSecrets(td *v1alpha1.TauDaemon) bool {
	s := td.Spec
	s.Mode = v1alpha1.ModePaper
	others, _ := secretsOf(&s) // Render reports the error
	return len(others) > 0
}
