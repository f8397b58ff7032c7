package desired

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Paths in the pod.
const (
	// ConfigDir holds the agent's manifest and the specs.
	ConfigDir = "/etc/taud"
	// DataDir is where the volume is mounted. LedgerDir has a folder on it for each ledger: see
	// LedgerFolder.
	DataDir   = "/var/lib/taud"
	LedgerDir = DataDir + "/ledger"

	configFile = "agent.yaml"
	tokenDir   = "/var/run/secrets/kubernetes.io/serviceaccount"
)

// Names of the volumes with the ledger, and with the token of the pod's ServiceAccount.
const (
	dataVolume  = "data"
	tokenVolume = "token"
)

// nonRoot is the user and group of the image. As fsGroup it makes the volume writable.
const nonRoot = int64(65532)

// stopSeconds returns the pod's termination grace period.
func stopSeconds(td *v1alpha1.TauDaemon) int64 {
	return int64(math.Ceil(v1alpha1.GracePeriod(LeaseDuration(td)).Seconds()))
}

// tokenSeconds is the lifetime of the projected token. The kubelet renews the token in time.
const tokenSeconds = 3600

// buildTemplate returns the template of the pod that runs the daemon. The pod meets the restricted
// Pod Security Standard, and its token and configuration are read-only. The daemon writes only to
// its volume, and the Tau binary only to a small in-memory folder.
func buildTemplate(
	td *v1alpha1.TauDaemon, settings *Settings, secrets secretKeys, a *Agent, script string,
) (*Template, error) {
	p := &td.Spec.Pod
	configMap := *a.ConfigMap.Name
	image := cmp.Or(td.Spec.Pod.Image, settings.Image)
	spec := applycore.PodSpec().
		WithServiceAccountName(ChildName(td.Name)).
		WithAutomountServiceAccountToken(false).
		WithEnableServiceLinks(false).
		WithTerminationGracePeriodSeconds(stopSeconds(td)).
		WithSecurityContext(podSecurity(settings)).
		WithContainers(container(td, settings, secrets, image).WithEnv(machineEnv(td, kernelOf(a.ConfigMap.Data))...)).
		WithVolumes(volumes(td, settings, secrets, configMap)...)
	mountRole(spec, td, settings)
	if err := mountWholeSecret(spec, &td.Spec); err != nil {
		return nil, err
	}
	if err := schedule(spec, td, settings); err != nil {
		return nil, err
	}

	labels := settings.PodLabels.Resolve(td.Spec.Pod.Labels)
	annotations := map[string]string{annotationDefaultContainer: ContainerName}
	maps.Copy(labels, p.Labels)
	maps.Copy(labels, Labels(td.Name))
	maps.Copy(annotations, p.Annotations)
	t := &Template{
		ConfigMap: configMap,
		Image:     image,
		Ledger:    LedgerFolder(td),
		Archive:   td.Spec.Ledger.Archive.SecretRef.Name,
		Needs:     podNeeds(spec),
	}
	if settings.HasCA {
		t.CA = CAName(td.Name)
	}
	if a.Strategy != nil {
		digest, err := Digest([]any{a.Strategy, a.podLabels})
		if err != nil {
			return nil, err
		}
		t.Strategy = digest
		t.Script = script
	}
	if lacksFiles := ScriptSource(td) != "" && script == ""; a.Strategy != nil && !lacksFiles {
		encoded, err := json.Marshal(storedStrategy{Labels: a.podLabels, Spec: a.Strategy})
		if err != nil {
			return nil, err
		}
		t.StrategyPod = string(encoded)
	}
	t.Apply = applycore.PodTemplateSpec().WithLabels(labels).WithAnnotations(t.annotate(annotations)).WithSpec(spec)
	return t, t.setDigest()
}

func podSecurity(settings *Settings) *applycore.PodSecurityContextApplyConfiguration {
	security := applycore.PodSecurityContext().
		WithRunAsNonRoot(true).
		WithFSGroupChangePolicy(corev1.FSGroupChangeOnRootMismatch).
		WithSeccompProfile(applycore.SeccompProfile().WithType(corev1.SeccompProfileTypeRuntimeDefault))
	if !settings.PlatformUser {
		security.WithRunAsUser(nonRoot).WithRunAsGroup(nonRoot).WithFSGroup(nonRoot)
	}
	return security
}

// place applies the settings that the daemon's and the strategy's pod share.
func place(spec *applycore.PodSpecApplyConfiguration, p *v1alpha1.PodSpec, settings *Settings) error {
	if len(p.NodeSelector) > 0 {
		spec.WithNodeSelector(p.NodeSelector)
	}
	for _, name := range settings.pullSecrets(p) {
		spec.WithImagePullSecrets(applycore.LocalObjectReference().WithName(name))
	}
	return convert(p.Tolerations, &spec.Tolerations)
}

// schedule applies the spec's scheduling settings. By default, agents are spread across nodes.
func schedule(spec *applycore.PodSpecApplyConfiguration, td *v1alpha1.TauDaemon, settings *Settings) error {
	p := &td.Spec.Pod
	if p.PriorityClassName != "" {
		spec.WithPriorityClassName(p.PriorityClassName)
	}
	if len(p.TopologySpreadConstraints) == 0 {
		spec.WithTopologySpreadConstraints(applycore.TopologySpreadConstraint().
			WithMaxSkew(1).
			WithTopologyKey(corev1.LabelHostname).
			WithWhenUnsatisfiable(corev1.ScheduleAnyway).
			WithLabelSelector(applymeta.LabelSelector().WithMatchLabels(map[string]string{labelApp: appName})))
	}
	affinity := p.Affinity.DeepCopy()
	if affinity != nil && affinity.PodAntiAffinity != nil {
		// The pod must not repel its own trial pod, which may have no other node to go to.
		for _, term := range affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			ignoreOwnPods(term.LabelSelector, td)
		}
	}
	return errors.Join(
		place(spec, p, settings),
		convert(affinity, &spec.Affinity),
		convert(p.TopologySpreadConstraints, &spec.TopologySpreadConstraints))
}

// convert sets an apply configuration from the Kubernetes type with the same JSON form. It leaves
// the target unchanged if from is nil.
func convert[T any](from any, to *T) error {
	encoded, err := json.Marshal(from)
	if err != nil || string(encoded) == "null" {
		return err
	}
	return json.Unmarshal(encoded, to)
}

func container(
	td *v1alpha1.TauDaemon, settings *Settings, secrets secretKeys, image string,
) *applycore.ContainerApplyConfiguration {
	ac := applycore.Container().
		WithName(ContainerName).
		WithImage(image).
		WithCommand("/taud").
		WithArgs("run").
		WithEnv(
			fieldEnv("POD_UID", "metadata.uid"),
			fieldEnv("POD_NAME", "metadata.name"),
			fieldEnv("POD_NAMESPACE", "metadata.namespace"),
			fieldEnv("NODE_NAME", "spec.nodeName"),
			applycore.EnvVar().WithName("LEASE_NAME").WithValue(ChildName(td.Name))).
		WithPorts(containerPort(portName, HTTPPort)).
		WithResources(requirements(resources(&td.Spec))).
		WithSecurityContext(restricted()).
		WithReadinessProbe(probe("/readyz", 2, 2)).
		WithVolumeMounts(
			applycore.VolumeMount().WithName("config").WithMountPath(ConfigDir).WithReadOnly(true),
			applycore.VolumeMount().WithName(dataVolume).WithMountPath(DataDir),
			applycore.VolumeMount().WithName(tokenVolume).WithMountPath(tokenDir).WithReadOnly(true))
	// /livez responds even while the daemon is halted or verifying a long ledger, so these probes fail
	// only if the process hangs.
	ac.WithStartupProbe(probe("/livez", 1, 120)).WithLivenessProbe(probe("/livez", 10, 6))
	if limit := goMemoryLimit(&td.Spec); limit > 0 {
		ac.WithEnv(applycore.EnvVar().WithName("GOMEMLIMIT").WithValue(strconv.FormatInt(limit>>20, 10) + "MiB"))
	}
	if hasInbox(td) {
		ac.WithPorts(containerPort(inboxPortName, inboxPort))
	}
	if td.Spec.Engine.Tau != nil {
		mountBinary(ac)
	}
	if len(secrets) > 0 {
		ac.WithVolumeMounts(applycore.VolumeMount().WithName(SecretsVolume).WithMountPath(secretsDir).
			WithReadOnly(true))
	}
	mountSettings(ac, td, settings)
	return ac
}

// machineEnv returns taud's flags as variables, so that they also apply to commands that kubectl
// exec runs in the pod.
func machineEnv(td *v1alpha1.TauDaemon, kernel string) (env []*applycore.EnvVarApplyConfiguration) {
	set := func(name, value string) { env = append(env, applycore.EnvVar().WithName(name).WithValue(value)) }
	set("TAUD_CONFIG", ConfigDir+"/"+configFile)
	set("TAUD_ADMITTED", "true")
	set("TAUD_SPECS_DIR", ConfigDir)
	set("TAUD_KERNEL", ConfigDir+"/"+kernel)
	set("TAUD_DATA_DIR", DataDir)
	set(agentspec.EnvLedgerDir, LedgerDir+"/"+LedgerFolder(td))
	set("TAUD_SECRETS_DIR", secretsDir)
	set("TAUD_TOKEN_DIR", tokenDir)
	set("TAUD_LISTEN", ":"+strconv.Itoa(HTTPPort))
	if HasStrategyPod(td) {
		service := StrategyName(td.Name) + "." + td.Namespace + ".svc"
		set(agentspec.EnvStrategyAddress, service+":"+strconv.Itoa(agentspec.StrategyPort))
	}
	if hasInbox(td) {
		set("TAUD_INBOX_LISTEN", ":"+strconv.Itoa(inboxPort))
	}
	if td.Spec.Engine.Tau != nil {
		set("TAUD_TAU_ROOT", binaryDir)
	}
	return env
}

// restricted returns the security context of every container.
func restricted() *applycore.SecurityContextApplyConfiguration {
	return applycore.SecurityContext().
		WithAllowPrivilegeEscalation(false).
		WithReadOnlyRootFilesystem(true).
		WithCapabilities(applycore.Capabilities().WithDrop("ALL"))
}

func containerPort(name string, port int32) *applycore.ContainerPortApplyConfiguration {
	return applycore.ContainerPort().WithName(name).WithContainerPort(port).WithProtocol(corev1.ProtocolTCP)
}

func volumes(
	td *v1alpha1.TauDaemon, settings *Settings, secrets secretKeys, configMap string,
) []*applycore.VolumeApplyConfiguration {
	token := applycore.ProjectedVolumeSource().WithDefaultMode(0o440).WithSources(
		applycore.VolumeProjection().WithServiceAccountToken(applycore.ServiceAccountTokenProjection().
			WithPath("token").WithExpirationSeconds(tokenSeconds)),
		applycore.VolumeProjection().WithConfigMap(applycore.ConfigMapProjection().
			WithName("kube-root-ca.crt").
			WithItems(applycore.KeyToPath().WithKey("ca.crt").WithPath("ca.crt"))),
		applycore.VolumeProjection().WithDownwardAPI(applycore.DownwardAPIProjection().
			WithItems(applycore.DownwardAPIVolumeFile().WithPath("namespace").
				WithFieldRef(applycore.ObjectFieldSelector().
					WithAPIVersion("v1").WithFieldPath("metadata.namespace")))))
	all := []*applycore.VolumeApplyConfiguration{
		applycore.Volume().WithName("config").WithConfigMap(applycore.ConfigMapVolumeSource().WithName(configMap).
			WithDefaultMode(0o444)),
		applycore.Volume().WithName(dataVolume).WithPersistentVolumeClaim(
			applycore.PersistentVolumeClaimVolumeSource().WithClaimName(ChildName(td.Name))),
		applycore.Volume().WithName(tokenVolume).WithProjected(token),
	}
	if t := td.Spec.Engine.Tau; t != nil {
		all = append(all, binaryVolumes(t)...)
	}
	if len(secrets) > 0 {
		all = append(all, secrets.volume())
	}
	return slices.Concat(all, certificatesVolumes(td, settings))
}

func fieldEnv(name, path string) *applycore.EnvVarApplyConfiguration {
	return applycore.EnvVar().WithName(name).WithValueFrom(applycore.EnvVarSource().
		WithFieldRef(applycore.ObjectFieldSelector().WithAPIVersion("v1").WithFieldPath(path)))
}

func probe(path string, period, failures int32) *applycore.ProbeApplyConfiguration {
	return applycore.Probe().
		WithHTTPGet(applycore.HTTPGetAction().WithPath(path).WithPort(intstr.FromString(portName)).
			WithScheme(corev1.URISchemeHTTP)).WithPeriodSeconds(period).
		WithTimeoutSeconds(2).
		WithFailureThreshold(failures)
}

// Default requests and memory limit of the daemon's container.
const (
	ownCPU          = "20m"
	ownMemory       = 64 << 20 // a paper agent has 14 MiB of its own, and shares 36 MiB with other pods
	ownMemoryAtMost = 128 << 20
)

// resources returns the spec's resources. Each value that the spec omits gets a small default, plus
// an allowance for the Tau binary. No default puts a request above its limit. There is no default
// CPU limit, because throttling would stretch a tick past its deadline.
func resources(s *v1alpha1.TauDaemonSpec) corev1.ResourceRequirements {
	given, _ := s.Pod.Resources.Requirements() // checkPod has reported any error
	request, limit := binaryMemory(s.Engine.Tau)
	limit = max(ownMemoryAtMost+limit+needsOf(s).memory, given.Requests.Memory().Value())
	cpu := ownCPU
	if s.Engine.Tau != nil {
		cpu = binaryCPU
	}
	r := corev1.ResourceRequirements{
		Requests: corev1.ResourceList{
			corev1.ResourceCPU:    resource.MustParse(cpu),
			corev1.ResourceMemory: *resource.NewQuantity(ownMemory+request, resource.BinarySI),
		},
		Limits: corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(limit, resource.BinarySI)},
	}
	for name, most := range given.Limits {
		r.Limits[name] = most
		if most.Cmp(r.Requests[name]) < 0 {
			r.Requests[name] = most
		}
	}
	maps.Copy(r.Requests, given.Requests)
	return r
}

// goMemoryLimit returns the daemon's GOMEMLIMIT in bytes, or 0 if its container has no memory
// limit. It is half of what the Tau binary's processes leave of that limit. The other half is for a
// command that kubectl exec runs in the container, such as taud why, which inherits the variable.
// If the binary leaves too little, it is half of taud's default limit, or of the container's if
// that is lower.
func goMemoryLimit(s *v1alpha1.TauDaemonSpec) int64 {
	limits := resources(s).Limits
	total := limits.Memory().Value()
	_, binary := binaryMemory(s.Engine.Tau)
	return max(total-binary, min(total, ownMemoryAtMost)) / 2
}

func requirements(r corev1.ResourceRequirements) *applycore.ResourceRequirementsApplyConfiguration {
	ac := applycore.ResourceRequirements()
	if len(r.Requests) > 0 {
		ac.WithRequests(r.Requests)
	}
	if len(r.Limits) > 0 {
		ac.WithLimits(r.Limits)
	}
	return ac
}
