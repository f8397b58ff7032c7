package desired

import (
	"fmt"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestPodGetsTheArchivesKeysAsOptional(t *testing.T) {
	s := &v1alpha1.TauDaemonSpec{}
	s.Ledger.Archive.SecretRef.Name = "s3"
	secrets, err := secretsOf(s)
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, source := range secrets.volume().Projected.Sources {
		for _, item := range source.Secret.Items {
			found = append(found, fmt.Sprint(*item.Path, " ", *source.Secret.Optional))
		}
	}
	want := []string{
		"s3/access-key-id true", "s3/ledger-key true", "s3/region true", "s3/secret-access-key true",
		"s3/session-token true", "s3/url true",
	}
	if !slices.Equal(found, want) {
		t.Errorf("expected the optional files %q, found %q", want, found)
	}
}
