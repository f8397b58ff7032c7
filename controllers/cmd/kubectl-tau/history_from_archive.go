package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// daemonRuns reports whether a command can be run in the pod.
func daemonRuns(pod *corev1.Pod) bool {
	down := func(s corev1.ContainerStatus) bool {
		return s.Name == desired.ContainerName && s.State.Running == nil
	}
	unreachable := pod.Status.Phase == corev1.PodPending || pod.Status.Phase == corev1.PodFailed
	return !unreachable && !slices.ContainsFunc(pod.Status.ContainerStatuses, down)
}

// archivedHistory downloads the period's records from the agent's archive, and tells their story.
func (p *plugin) archivedHistory(c *cobra.Command, name string, q story.Query) (_ *story.Story, err error) {
	ctx := c.Context()
	td, err := p.agent(ctx, name)
	if err != nil {
		return nil, err
	}
	if !td.Spec.Ledger.Archive.Enabled() {
		return nil, fmt.Errorf("%s has no running pod and no archive, so its ledger can't be read now; "+
			"see kubectl tau status %s", name, name)
	}
	dir, err := os.MkdirTemp("", "kubectl-tau")
	if err != nil {
		return nil, err
	}
	defer interrupt.Remove(dir)()
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	fetched, err := p.fetchArchive(ctx, td, dir, q.Period.SinceMS)
	if err != nil {
		return nil, fmt.Errorf("%s has no running pod, and its archive can't be read: %w", name, err)
	}
	known := cmp.Or(td.Status.Ledger, &v1alpha1.LedgerReport{})
	if known.Key != "" && fetched.Key != known.Key {
		return nil, fmt.Errorf("%s has no running pod, and its archive holds another ledger: "+
			"expected the key %s of status.ledger, found %s", name, known.Key, fetched.Key)
	}
	s, err := story.Read(ctx, dir, q)
	if err != nil {
		return nil, err
	}
	if lacking := known.Size - int64(fetched.Head.Size); lacking > 0 {
		s.Warnings = append(s.Warnings,
			fmt.Sprintf("the archive lacks the last %d records that the operator knows of", lacking))
	}
	_, err = fmt.Fprintf(c.ErrOrStderr(), "%s has no running pod, so this history is from its archive.\n", name)
	return s, err
}

// fetchArchive fills dir with the agent's verified records from the Unix time sinceMS on.
func (p *plugin) fetchArchive(
	ctx context.Context, td *v1alpha1.TauDaemon, dir string, sinceMS int64,
) (archive.Fetched, error) {
	secret := &corev1.Secret{}
	key := client.ObjectKey{Namespace: td.Namespace, Name: td.Spec.Ledger.Archive.SecretRef.Name}
	if err := p.client.Get(ctx, key, secret); err != nil {
		return archive.Fetched{}, err
	}
	at, err := archiveAccess(secret)
	if err != nil {
		return archive.Fetched{}, fmt.Errorf("the Secret %s: %w", secret.Name, err)
	}
	at.URL += "/" + agentspec.IdentityOf(td).Path()
	a, err := archive.OpenToRead(at)
	if err != nil {
		return archive.Fetched{}, err
	}
	defer a.Close()
	return a.FetchSince(ctx, dir, sinceMS, func(done, total int) {
		terminal.Progress(ctx, int64(done), int64(total), "objects of the archive")
	})
}

// awsS3Host matches the hosts of Amazon S3. Other hosts of amazonaws.com may be anybody's servers.
var awsS3Host = regexp.MustCompile(`^([a-z0-9.-]+\.)?s3(\.dualstack)?(\.[a-z]{2}(-[a-z]+)+-\d)?\.amazonaws\.com$`)

// archiveAccess returns the address and the keys with which to read the archive of a Secret. A pod with a
// cloud role needs no keys in its Secret, so the user's own are taken then. They go only to AWS, because
// whoever edits the Secret could otherwise collect the user's session token.
func archiveAccess(secret *corev1.Secret) (credential.Archive, error) {
	value := func(key string) string { return strings.TrimSpace(string(secret.Data[key])) }
	at := credential.Archive{
		URL:             strings.TrimSuffix(value(credential.ArchiveURL), "/"),
		Region:          value(credential.ArchiveRegion),
		AccessKeyID:     value(credential.AccessKeyID),
		SecretAccessKey: value(credential.SecretAccessKey),
		SessionToken:    value(credential.SessionToken),
	}
	address, err := credential.ParseArchiveURL(at.URL)
	if err != nil {
		return at, fmt.Errorf("%s: %w", credential.ArchiveURL, err)
	}
	if at.AccessKeyID != "" {
		return at, nil
	}
	if !awsS3Host.MatchString(address.Host) {
		return at, errors.New("expected an access key for a store outside AWS, found none. " +
			"Download the ledger with taud ledger fetch, and run taud history on that folder")
	}
	own := archive.FromEnvironment(at.URL)
	if own.AccessKeyID == "" {
		return at, errors.New("expected an access key, found none, as the pod has a cloud role. " +
			"Set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary keys, AWS_SESSION_TOKEN")
	}
	own.Region = cmp.Or(at.Region, own.Region)
	return own, nil
}
