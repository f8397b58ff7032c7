package archive

import (
	"errors"
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/minio/minio-go/v7"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestStoreTakesTheUsualAddresses(t *testing.T) {
	const (
		ireland     = "https://ledgers.s3.dualstack.eu-west-1.amazonaws.com"
		virginia    = "https://ledgers.s3.dualstack.us-east-1.amazonaws.com"
		privateLink = "bucket.vpce-1a.s3.eu-west-1.vpce.amazonaws.com"
	)
	for _, test := range []struct{ url, region, want string }{
		{"s3://ledgers/p", "eu-west-1", ireland + "/p/eth/x"},
		{"s3://ledgers", "", virginia + "/eth/x"},
		{"s3://ledgers", "evil.test/", virginia + "/eth/x"}, // A Secret's region can't divert a role's keys.
		{"https://ledgers.s3.eu-west-1.amazonaws.com", "", ireland + "/eth/x"},
		{"https://ledgers.s3-eu-west-1.amazonaws.com/p/q/", "", ireland + "/p/q/eth/x"},
		{"https://ledgers.s3.amazonaws.com/p", "eu-west-1", ireland + "/p/eth/x"},
		{"https://s3.eu-west-1.amazonaws.com/ledgers/p", "", ireland + "/p/eth/x"},
		{"https://" + privateLink + "/ledgers/p", "", "https://ledgers." + privateLink + "/p/eth/x"},
		{"https://minio.minio.svc:9000/ledgers/p", "", "https://minio.minio.svc:9000/ledgers/p/eth/x"},
	} {
		s, err := newStore(credential.Archive{URL: test.url, Region: test.region}, "eth", 1)
		if err != nil {
			t.Fatalf("%s: %v", test.url, err)
		}
		var got string
		s.transport.Settings.Proxy = func(r *http.Request) (*url.URL, error) {
			got = r.URL.String()
			return nil, errors.New("not sent")
		}
		_, _ = s.client.StatObject(t.Context(), s.bucket, s.prefix+"x", minio.StatObjectOptions{}) // It is not sent.
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s in %q (-want +got):\n%s", test.url, test.region, diff)
		}
	}
}
