package desired

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Settings hold the operator's flags and what it detected about the cluster. They apply to every
// agent.
type Settings struct {
	// Image of the daemon, if the spec names none.
	Image string
	// PullSecrets name image pull Secrets in each agent's namespace, for every pod of the agent.
	PullSecrets []string
	// PodLabels are for every object that the operator creates.
	PodLabels PodLabels
	// Proxy has the operator's own proxy variables, such as HTTPS_PROXY.
	Proxy []v1alpha1.EnvVar
	// ArchiveRoles are the cloud roles of the archives.
	ArchiveRoles ArchiveRoles
	// HasCA: agents trust the certificates of BuildCA in addition to the public roots. The certificates
	// are no part of a template, so renewing them restarts nothing.
	HasCA bool
	// PlatformUser: the cluster assigns the user and groups of a pod, as OpenShift does.
	PlatformUser bool
	// RequirePolicy: a Live daemon buys nothing while its namespace has no RiskPolicy.
	RequirePolicy bool
}

// pullSecrets returns the names of the Secrets with which an agent's pods pull their images. The
// agent's own Secrets don't replace the administrator's, because a Secret for the strategy's image
// may not cover the daemon's.
func (s *Settings) pullSecrets(p *v1alpha1.PodSpec) (names []string) {
	for _, secret := range p.ImagePullSecrets {
		names = append(names, secret.Name)
	}
	for _, name := range s.PullSecrets {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// EnvCertificates names the folder with the certificates that the daemon trusts in addition to the
// public roots.
const EnvCertificates = "TAUD_CA_DIR"

const (
	certificatesDir    = "/etc/taud-ca"
	certificatesVolume = "certificates"
	// operatorsFile is the key in the ConfigMap of BuildCA.
	operatorsFile = "operator-ca.pem"
)

// caLabelSuffix follows the resource's name in LabelName on the ConfigMap of BuildCA. An operator deletes
// each ConfigMap with the plain name that it does not know. After a rollback, a pod whose update waits
// could then not start again.
const caLabelSuffix = "_ca"

// ChildOf returns the name of the TauDaemon whose child has these labels.
func ChildOf(labels map[string]string) string {
	return strings.TrimSuffix(labels[LabelName], caLabelSuffix)
}

// CAName returns the name of the ConfigMap with the operator's certificates.
func CAName(name string) string { return ChildName(name) + "-ca" }

// BuildCA returns the ConfigMap with the operator's certificates, which are in PEM. It is the only
// ConfigMap that changes in place. The kubelet passes the change on to the running pod, and the daemon
// reads the files again when it meets a certificate that it does not trust.
func BuildCA(td *v1alpha1.TauDaemon, certificates string) *applycore.ConfigMapApplyConfiguration {
	return applycore.ConfigMap(CAName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name + caLabelSuffix)).
		WithOwnerReferences(owner(td)).
		WithData(map[string]string{operatorsFile: certificates})
}

// errOpenPod: with their own proxy or CA, an editor of a TauDaemon could intercept requests that
// carry the pod's credentials.
var errOpenPod = errors.New("expected none in a pod with a Secret or a cloud role, " +
	"since an editor could read with it what the Secret is sent for: set proxy and certificates at the operator")

// checkPod returns an error if the spec sets the environment or the CA bundle of a pod with
// credentials, or sets one of taud's flags through the environment.
func checkPod(td *v1alpha1.TauDaemon, credentials bool) error {
	var errs []error
	if credentials && len(td.Spec.Pod.Env) > 0 {
		errs = append(errs, fieldError("pod.env", errOpenPod))
	}
	if credentials && td.Spec.Pod.CABundleRef != nil {
		errs = append(errs, fieldError("pod.caBundleRef", errOpenPod))
	}
	if _, err := td.Spec.Pod.Resources.Requirements(); err != nil {
		errs = append(errs, fieldError("pod.resources", err))
	}
	for _, v := range td.Spec.Pod.Env {
		if strings.HasPrefix(v.Name, "TAUD_") {
			errs = append(errs, fieldError("pod.env", fmt.Errorf("must not set %s: the operator sets taud's flags",
				v.Name)))
		}
	}
	return errors.Join(errs...)
}

// fieldError prefixes err with the path of a spec field.
func fieldError(field string, err error) error { return fmt.Errorf("spec.%s: %w", field, err) }

// mountSettings gives the daemon's container its proxy, the certificates that it trusts, and
// whether it needs a RiskPolicy.
func mountSettings(c *applycore.ContainerApplyConfiguration, td *v1alpha1.TauDaemon, settings *Settings) {
	variables := map[string]string{}
	for _, v := range slices.Concat(settings.Proxy, td.Spec.Pod.Env) {
		variables[v.Name] = v.Value
	}
	if settings.HasCA || td.Spec.Pod.CABundleRef != nil {
		variables[EnvCertificates] = certificatesDir
		c.WithVolumeMounts(applycore.VolumeMount().WithName(certificatesVolume).WithMountPath(certificatesDir).
			WithReadOnly(true))
	}
	if settings.RequirePolicy && td.Spec.Mode == v1alpha1.ModeLive {
		variables[agentspec.EnvRequirePolicy] = "true"
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		c.WithEnv(applycore.EnvVar().WithName(name).WithValue(variables[name]))
	}
}

// certificatesVolumes returns the volume with the operator's certificates, and with those that the spec names.
func certificatesVolumes(td *v1alpha1.TauDaemon, settings *Settings) []*applycore.VolumeApplyConfiguration {
	files := applycore.ProjectedVolumeSource().WithDefaultMode(0o444)
	if settings.HasCA {
		files.WithSources(applycore.VolumeProjection().WithConfigMap(applycore.ConfigMapProjection().
			WithName(CAName(td.Name)).
			WithItems(applycore.KeyToPath().WithKey(operatorsFile).WithPath(operatorsFile))))
	}
	if ref := td.Spec.Pod.CABundleRef; ref != nil {
		files.WithSources(applycore.VolumeProjection().WithConfigMap(applycore.ConfigMapProjection().
			WithName(ref.Name)))
	}
	if len(files.Sources) == 0 {
		return nil
	}
	return []*applycore.VolumeApplyConfiguration{applycore.Volume().WithName(certificatesVolume).WithProjected(files)}
}
