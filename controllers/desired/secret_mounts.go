package desired

import (
	"fmt"
	"maps"
	"slices"

	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// secretsDir has a folder for each Secret in the pod, with a file for each key.
const secretsDir = "/secrets"

// SecretsVolume is the pod's volume with all Secrets.
const SecretsVolume = "secrets"

// The venue's Secret is mounted a second time, with all its entries: see mountWholeSecret.
const (
	wholeSecretVolume = "whole-venue-secret"
	wholeSecretDir    = "/whole-venue-secret"
)

// secretKeys maps a Secret's name and a key to whether the pod requires that key. Each use of a
// Secret also requires an opt-in key, such as allowed-hosts. The kubelet mounts nothing if one is
// missing, so an editor cannot bring another program's Secret into the pod.
type secretKeys map[string]map[string]bool

func (s secretKeys) add(ref *v1alpha1.SecretReference, keys ...string) {
	if ref == nil {
		return
	}
	if s[ref.Name] == nil {
		s[ref.Name] = map[string]bool{}
	}
	for _, key := range keys {
		s[ref.Name][key] = true
	}
}

// addURL adds the Secret key that holds a notification's URL. Its name is specific to taud, so no
// opt-in key such as allowed-hosts is needed. It is optional, because a missing URL must not keep
// the pod from starting.
func (s secretKeys) addURL(ref *v1alpha1.SecretReference, key string) {
	if ref != nil {
		s.add(ref)
		s[ref.Name][key] = false
	}
}

// archiveKeys are the keys of an archive's Secret, sorted.
var archiveKeys = []string{
	credential.AccessKeyID, credential.LedgerKey, credential.ArchiveRegion, credential.SecretAccessKey,
	credential.SessionToken, credential.ArchiveURL,
}

// addArchive adds the keys of the ledger's archive. Like a notification's URL, they are not required,
// unless another use requires them.
func (s secretKeys) addArchive(ref *v1alpha1.SecretReference) {
	s.add(ref)
	for _, key := range archiveKeys {
		if !s[ref.Name][key] {
			s[ref.Name][key] = false
		}
	}
}

// addExchange adds the Secret keys of an exchange account. The key names are the same for all
// exchanges, so only allowed-hosts ties the Secret to one exchange.
func (s secretKeys) addExchange(ref *v1alpha1.SecretReference) {
	s.add(ref, credential.APIKey, credential.PrivateKey, credential.AllowedHosts)
}

// maxInsertedKeys bounds the keys that one price source or venue takes from its Secret. A reference
// of a few bytes adds hundreds of bytes to the pod, and so to the operator's memory.
const maxInsertedKeys = 32

// addInserted adds the keys that the texts reference as $(KEY).
func (s secretKeys) addInserted(ref *v1alpha1.SecretReference, texts ...string) error {
	var all []string
	for _, text := range texts {
		keys, err := credential.Inserted(text)
		if err != nil {
			return err
		}
		all = append(all, keys...)
	}
	if len(all) > maxInsertedKeys {
		return fmt.Errorf("may have at most %d references of the form $(KEY), and has %d", maxInsertedKeys, len(all))
	}
	if len(all) > 0 {
		s.add(ref, append(all, credential.AllowedHosts)...)
	}
	return nil
}

// secretsOf returns the Secrets of a spec. The venue's Secret is included only in mode Live, so
// even a compromised paper pod cannot trade.
func secretsOf(s *v1alpha1.TauDaemonSpec) (secretKeys, error) {
	all, err := venueSecrets(s)
	if err != nil {
		return nil, err
	}
	for i := range s.Oracle.Sources {
		source := &s.Oracle.Sources[i]
		switch {
		case source.HTTP != nil:
			texts := []string{source.HTTP.URL}
			for _, value := range source.HTTP.Headers {
				texts = append(texts, string(value))
			}
			err = all.addInserted(source.HTTP.SecretRef, texts...)
		case source.Pyth != nil:
			all.add(source.Pyth.SecretRef, credential.Token, credential.AllowedHosts)
		case source.Chainlink != nil:
			err = all.addInserted(source.Chainlink.SecretRef, string(source.Chainlink.RPCURL))
		case source.UniswapV2 != nil:
			err = all.addInserted(source.UniswapV2.SecretRef, string(source.UniswapV2.RPCURL))
		}
		if err != nil {
			return nil, fieldError("oracle.sources["+source.Name+"]", err)
		}
	}
	for _, r := range s.Notifications.Receivers {
		all.addURL(r.SecretRef, credential.NotifyURL)
	}
	if h := s.Notifications.Heartbeat; h != nil {
		all.addURL(h.SecretRef, credential.HeartbeatURL)
	}
	if t := s.Strategy; t != nil && t.HTTP != nil {
		all.add(t.HTTP.SecretRef, credential.Token, credential.AllowedHosts)
	} else if t != nil && t.Inbox != nil {
		all.add(&t.Inbox.SecretRef, credential.Token, credential.AllowedInbox)
	}
	if s.Ledger.Archive.Enabled() {
		all.addArchive(&s.Ledger.Archive.SecretRef)
	}
	return all, nil
}

// venueSecrets returns the venue's part of secretsOf.
func venueSecrets(s *v1alpha1.TauDaemonSpec) (secretKeys, error) {
	all := secretKeys{}
	if v := venueOf(s); v != nil && s.Mode == v1alpha1.ModeLive {
		if err := v.addSecrets(all); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// volume returns the volume with all Secrets, readable only by the daemon's group. The kubelet does
// not start the pod until all required keys exist. The volume is mounted without subPath, so the
// kubelet propagates edits of a Secret to the running pod.
//
// Some keys are optional: the other limits set by the Secret's owner, which package credential
// reads, and the password of a keystore.
func (s secretKeys) volume() *applycore.VolumeApplyConfiguration {
	files := applycore.ProjectedVolumeSource().WithDefaultMode(0o440)
	for _, name := range slices.Sorted(maps.Keys(s)) {
		keys := slices.Sorted(maps.Keys(s[name]))
		var optional []string
		if !slices.Equal(keys, archiveKeys) { // no limit applies to an archive
			optional = credential.Limits()
		}
		if s[name][credential.Key] {
			optional = append(optional, credential.Password)
		}
		var required []string
		for _, key := range keys {
			if s[name][key] {
				required = append(required, key)
			} else {
				optional = append(optional, key)
			}
		}
		if len(required) > 0 { // a projection without keys would mount all of them
			files.WithSources(projection(name, false, required))
		}
		optional = slices.DeleteFunc(optional, func(key string) bool { return s[name][key] })
		files.WithSources(projection(name, true, optional))
	}
	return applycore.Volume().WithName(SecretsVolume).WithProjected(files)
}

// mountWholeSecret shows the daemon every entry of a Live venue's Secret, so that a limit under a wrong
// name blocks buys instead of being ignored. Kubernetes cannot list a Secret's entries without their
// values, nor put a whole Secret into a subfolder of a volume.
//
// The volume requires the same keys as SecretsVolume, so it never shows a Secret that lacks the opt-in.
// The source without items comes first. After another source, the API server would attribute that
// source's paths to it, and warn of overlapping paths.
func mountWholeSecret(pod *applycore.PodSpecApplyConfiguration, s *v1alpha1.TauDaemonSpec) error {
	secrets, err := venueSecrets(s)
	for name, keys := range secrets { // A venue has one Secret.
		required := applycore.SecretProjection().WithName(name)
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			required.WithItems(applycore.KeyToPath().WithKey(key).WithPath(key))
		}
		pod.WithVolumes(applycore.Volume().WithName(wholeSecretVolume).WithProjected(
			applycore.ProjectedVolumeSource().WithDefaultMode(0o440).WithSources(
				projection(name, true, nil),
				applycore.VolumeProjection().WithSecret(required))))
		pod.Containers[0].
			WithVolumeMounts(applycore.VolumeMount().WithName(wholeSecretVolume).WithMountPath(wholeSecretDir).
				WithReadOnly(true)).
			WithEnv(applycore.EnvVar().WithName(credential.EnvWholeSecret).WithValue(wholeSecretDir))
	}
	return err
}

func projection(secret string, optional bool, keys []string) *applycore.VolumeProjectionApplyConfiguration {
	p := applycore.SecretProjection().WithName(secret).WithOptional(optional)
	for _, key := range keys {
		p.WithItems(applycore.KeyToPath().WithKey(key).WithPath(secret + "/" + key))
	}
	return applycore.VolumeProjection().WithSecret(p)
}
