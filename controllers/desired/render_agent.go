package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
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
// mount, by file name. script is the name of the result of BuildScript, or "" if the strategy has no
// files to mount.
//
// The result has passed the checks that the daemon makes at startup, except for CheckRules. An error
// lists the spec's problems, one per line; no part of that spec may then reach a pod.
func Render(td *v1alpha1.TauDaemon, settings Settings, specs map[string]string, script string) (*Agent, error) {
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
	a := &Agent{
		ConfigMap: buildConfigMap(td, ChildName(td.Name), data, nil),
		podLabels: settings.PodLabels.Resolve(td.Spec.Pod.Labels),
	}
	if HasStrategyPod(td) {
		a.Strategy, err = strategyPod(td, &settings, script)
		if err != nil {
			return nil, err
		}
	}
	a.Template, err = buildTemplate(td, &settings, secrets, a, script)
	if err != nil {
		return nil, err
	}
	return a, nil
}

// RenderedSpec returns the spec in a ConfigMap of Render, or nil if it has none that can be read.
func RenderedSpec(cm *corev1.ConfigMap) *v1alpha1.TauDaemonSpec {
	var manifest struct {
		Spec *v1alpha1.TauDaemonSpec `json:"spec"`
	}
	if yaml.Unmarshal([]byte(cm.Data[configFile]), &manifest) != nil {
		return nil
	}
	return manifest.Spec
}

// BuildScript returns the operator's copy of the ConfigMap that spec.strategy.program.configMapRef
// names. The strategy's pod mounts this copy. So an edit of the user's ConfigMap is a new template, and
// the running strategy can start again after that ConfigMap was edited or deleted.
func BuildScript(td *v1alpha1.TauDaemon, own *corev1.ConfigMap) *applycore.ConfigMapApplyConfiguration {
	return buildConfigMap(td, StrategyName(td.Name), own.Data, own.BinaryData)
}

// buildConfigMap returns an immutable ConfigMap whose name is the prefix and a digest of its content,
// so the files of a running pod never change.
func buildConfigMap(
	td *v1alpha1.TauDaemon, prefix string, data map[string]string, binary map[string][]byte,
) *applycore.ConfigMapApplyConfiguration {
	h := sha256.New()
	// The length prefix makes the encoding of a set of files unambiguous.
	for _, file := range slices.Sorted(maps.Keys(data)) {
		fmt.Fprintf(h, "%s %d\n%s", file, len(data[file]), data[file])
	}
	for _, file := range slices.Sorted(maps.Keys(binary)) {
		fmt.Fprintf(h, "%s binary %d\n%s", file, len(binary[file]), binary[file])
	}
	name := prefix + "-" + hex.EncodeToString(h.Sum(nil))[:digestDigits]
	return applycore.ConfigMap(name, td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithImmutable(true).
		WithData(data).
		WithBinaryData(binary)
}

// WithImage returns an Agent that differs from the whole template t only in the daemon's image, and takes t
// over. Its ConfigMap has only a name, because t's ConfigMaps exist already.
func WithImage(t *Template, namespace, image string) (*Agent, error) {
	t.Image = image
	for i, c := range t.Apply.Spec.Containers {
		if ptr.Deref(c.Name, "") == ContainerName {
			t.Apply.Spec.Containers[i].WithImage(image)
		}
	}
	return &Agent{ConfigMap: applycore.ConfigMap(t.ConfigMap, namespace), Template: t}, t.setDigest()
}
