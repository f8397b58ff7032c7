package agent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestDaemonStartsOnlyOnALeaseThatIsClearedLong gives a Lease the clearance of another one, as a restore
// does.
func TestDaemonStartsOnlyOnALeaseThatIsClearedLong(t *testing.T) {
	tier.Long(t)
	exchange := httptest.NewTLSServer(http.NotFoundHandler())
	defer exchange.Close()
	dir := folder(t, fmt.Sprintf("oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}\n"+krakenVenue,
		prices(t), exchange.URL))
	for name, text := range map[string]string{
		credential.APIKey:       "first-key",
		credential.PrivateKey:   "c2VjcmV0",
		credential.AllowedHosts: "127.0.0.1",
	} {
		put(t, secretOf(dir), name, text)
	}
	api := newLease(map[string]string{v1alpha1.AnnotationCommands: `{"clearedLease":"original/key"}`})
	api.lease.UID = "copy"
	api.lease.Labels = map[string]string{v1alpha1.LabelAccount: "account"}
	d := podDaemon(t, dir, api)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		l, err := d.start(ctx)
		<-ctx.Done()
		ended <- d.end(ctx, l, err)
	}()
	var digest string
	var held bool
	anotherDigest := func() bool {
		l, _ := api.Get(ctx)
		before := digest
		digest = l.Annotations[v1alpha1.AnnotationKeyDigest]
		held = l.Spec.HolderIdentity != nil
		return digest != before || held
	}
	waitFor(t, "the digest of the key", anotherDigest)
	put(t, secretOf(dir), credential.APIKey, "second-key")
	waitFor(t, "the digest of the next key", anotherDigest)
	if held || strings.Contains(digest, "key") {
		t.Errorf("want a digest and a Lease that is not held, got %q and held %t", digest, held)
	}
	api.annotate(v1alpha1.AnnotationCommands, `{"clearedLease":"copy/key"}`)
	waitFor(t, "the daemon to take the Lease", func() bool { return anotherDigest() && held })
	stop()
	if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
