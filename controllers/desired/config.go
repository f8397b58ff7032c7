package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// digestDigits is the length of the digest in a ConfigMap's name, in hex digits.
const digestDigits = 10

// Agent is a rendered spec: a configuration, and the pod template that mounts it.
type Agent struct {
	ConfigMap *applycore.ConfigMapApplyConfiguration
	Template  *Template
	// Strategy is the pod of spec.strategy.program, or nil.
	Strategy *applycore.PodSpecApplyConfiguration
	// podLabels are the administrator's labels for that pod.
	podLabels map[string]string
}

// IsOutline reports whether a is only partly rendered: it has just a Template, whose Apply is nil.
func (a *Agent) IsOutline() bool { return a.ConfigMap == nil }

// Render returns the configuration and the pod template for a spec. specs are the Tau specs to
// mount, by file name. The result has passed the checks that the daemon makes at startup, except for
// CheckRules. An error lists the spec's problems, one per line; no part of that spec may
// then reach a pod.
func Render(td *v1alpha1.TauDaemon, settings Settings, specs map[string]string) (*Agent, error) {
	if settings.Image == "" && td.Spec.Pod.Image == "" {
		return nil, errors.New("spec.pod.image: expected an image, " +
			"since the operator was started without a default one")
	}
	if err := agentspec.Validate(&td.Spec).Err(agentspec.Origin{}); err != nil {
		return nil, err
	}
	secrets, err := secretsOf(&td.Spec)
	if err != nil {
		return nil, err
	}
	if err := checkPod(td, hasCredentials(td, &settings, secrets)); err != nil {
		return nil, err
	}
	data := specsOf(td, specs)
	manifest, err := yaml.Marshal(agentspec.ForDaemon(td))
	if err != nil {
		return nil, err
	}
	data[configFile] = string(manifest)
	if settings.CABundle != "" {
		data[operatorsFile] = settings.CABundle
	}
	configMap := buildConfigMap(td, data)
	var strategy *applycore.PodSpecApplyConfiguration
	if HasStrategyPod(td) {
		if strategy, err = strategyPod(td, &settings); err != nil {
			return nil, err
		}
	}
	template, err := buildTemplate(td, &settings, secrets, *configMap.Name, kernelOf(data), strategy)
	if err != nil {
		return nil, err
	}
	return &Agent{
		ConfigMap: configMap,
		Template:  template,
		Strategy:  strategy,
		podLabels: settings.PodLabels.of(td),
	}, nil
}

// buildConfigMap returns an immutable ConfigMap that is named by a digest of its content, so the
// configuration of a running pod never changes.
func buildConfigMap(td *v1alpha1.TauDaemon, data map[string]string) *applycore.ConfigMapApplyConfiguration {
	h := sha256.New()
	for _, file := range slices.Sorted(maps.Keys(data)) {
		// The length prefix makes the encoding of a set of files unambiguous.
		fmt.Fprintf(h, "%s %d\n%s", file, len(data[file]), data[file])
	}
	name := ChildName(td.Name) + "-" + hex.EncodeToString(h.Sum(nil))[:digestDigits]
	return applycore.ConfigMap(name, td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithImmutable(true).
		WithData(data)
}
