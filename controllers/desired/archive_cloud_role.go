package desired

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const (
	roleVolume = "archive-role"
	roleDir    = "/var/run/secrets/taudaemon.io/archive-role"
	roleFile   = "web-identity"

	// podIdentityEgress allows the EKS Pod Identity agent, but not the instance metadata service,
	// which would hand out the node's role.
	podIdentityEgress = `[{ports: [{protocol: TCP, port: 80}],
  to: [{ipBlock: {cidr: 169.254.170.23/32}}, {ipBlock: {cidr: "fd00:ec2::23/128"}}]}]`
)

// ArchiveRole is a cloud role that the administrator grants to the archives of a namespace.
type ArchiveRole struct {
	// URL is where the role may be used: an archive's url must be at or below it.
	URL string `json:"url"`
	// RoleARN is assumed with a token of the daemon's ServiceAccount. If it is empty, EKS Pod
	// Identity supplies the role.
	RoleARN string `json:"roleARN"`
	// STSURL is the token service for RoleARN. If it is empty, that is AWS's.
	STSURL string `json:"stsURL"`
}

// ArchiveRoles are the granted roles, by namespace.
type ArchiveRoles map[string]ArchiveRole

// Add adds roles from YAML or JSON. If one uses EKS Pod Identity, it also adds the egress rule for
// that to rules.
func (a *ArchiveRoles) Add(text string, rules *ExtraRules) error {
	if err := yaml.UnmarshalStrict([]byte(text), a); err != nil {
		return fmt.Errorf("expected {NAMESPACE: {url: URL, roleARN: ARN}}: %w", err)
	}
	podIdentity := false
	for namespace, role := range *a {
		if len(validation.IsDNS1123Label(namespace)) > 0 {
			return fmt.Errorf("expected the name of a namespace, found %q", namespace)
		}
		if _, err := credential.ParseArchiveURL(role.URL); err != nil {
			return fmt.Errorf("%s.url: %w", namespace, err)
		}
		if role.STSURL != "" && (role.RoleARN == "" || !credential.Private(role.STSURL)) {
			return fmt.Errorf("%s.stsURL: expected an https URL and a roleARN, found %q and %q",
				namespace, role.STSURL, role.RoleARN)
		}
		podIdentity = podIdentity || role.RoleARN == ""
	}
	if podIdentity {
		return rules.AddEgress(podIdentityEgress)
	}
	return nil
}

// hasCredentials reports whether the daemon's pod has something that an editor must not read. EKS
// Pod Identity puts its token into the pod even if the spec names no archive.
func hasCredentials(td *v1alpha1.TauDaemon, settings *Settings, secrets secretKeys) bool {
	role, granted := settings.ArchiveRoles[td.Namespace]
	return len(secrets) > 0 || granted && role.RoleARN == ""
}

// mountRole gives the namespace's role to the daemon of an agent with an archive. The URLs among its
// variables open their ports in the NetworkPolicy: see Agent.Addresses.
func mountRole(pod *applycore.PodSpecApplyConfiguration, td *v1alpha1.TauDaemon, settings *Settings) {
	role, granted := settings.ArchiveRoles[td.Namespace]
	if !granted || !td.Spec.Ledger.Archive.Enabled() {
		return
	}
	daemon := &pod.Containers[0]
	set := func(name, value string) { daemon.WithEnv(applycore.EnvVar().WithName(name).WithValue(literal(value))) }
	set(credential.EnvRoleURL, role.URL)
	if role.RoleARN == "" {
		return
	}
	set("AWS_ROLE_ARN", role.RoleARN)
	set(credential.EnvWebIdentityToken, roleDir+"/"+roleFile)
	if role.STSURL != "" {
		set(credential.EnvSTSURL, role.STSURL)
	}
	daemon.WithVolumeMounts(applycore.VolumeMount().WithName(roleVolume).WithMountPath(roleDir).WithReadOnly(true))
	token := applycore.ServiceAccountTokenProjection().
		WithAudience("sts.amazonaws.com").WithPath(roleFile).WithExpirationSeconds(tokenSeconds)
	pod.WithVolumes(applycore.Volume().WithName(roleVolume).WithProjected(applycore.ProjectedVolumeSource().
		WithDefaultMode(0o440).WithSources(applycore.VolumeProjection().WithServiceAccountToken(token))))
}
