package desired

import (
	"fmt"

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
	GuardRolledBack Guard = "the pod was rolled back to the last template that ticked"
)

// The annotations of a rolled-back pod: see Template.RolledBackFrom.
const (
	annotationRolledBackFrom = "taudaemon.io/rolled-back-from"
	annotationRollbackCause  = "taudaemon.io/rollback-cause"
)

// RollBack turns t, an earlier template, into a guard-only one that replaces the template with the
// digest from. data is the content of t's ConfigMap. RollBack fails if that content is forged.
func RollBack(td *v1alpha1.TauDaemon, t *Template, data map[string]string, from, cause string) (*Agent, error) {
	configMap := buildConfigMap(td, data)
	if *configMap.Name != t.ConfigMap {
		return nil, fmt.Errorf("the content of ConfigMap %s does not match the hash in its name", t.ConfigMap)
	}
	t.RolledBackFrom, t.RollbackCause = from, cause
	t.Apply.WithAnnotations(map[string]string{annotationRolledBackFrom: from, annotationRollbackCause: cause})
	return &Agent{ConfigMap: configMap, Template: t}, t.setEnv(agentspec.EnvGuardOnly, string(GuardRolledBack))
}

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
