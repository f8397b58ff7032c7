package archive_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const (
	podIdentityURL = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
	stsResponse    = `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
<AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>key-%[1]s</AccessKeyId>
<SecretAccessKey>secret</SecretAccessKey><SessionToken>session-%[1]s</SessionToken><Expiration>%[2]s</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`
	podIdentityResponse = `{"AccessKeyId": "key-%[1]s", "SecretAccessKey": "secret", "Token": "session-%[1]s",
"Expiration": "%[2]s"}`
)

// cloud stands in for both token services, in front of the store. For the token X it issues key-X
// and session-X, for an hour. The tokens "denied", "hangs" and "redirect" get none.
type cloud struct {
	*world
	tokenFile string
	mu        sync.Mutex
	seen      []string
}

// inCloud runs a test whose Secret has no access key, and whose environment grants a web identity.
func inCloud(t *testing.T, test func(*cloud)) {
	t.Helper()
	inWorld(t, func(w *world) {
		c := &cloud{world: w, tokenFile: filepath.Join(w.TempDir(), "token")}
		w.handler = c
		c.setToken("1")
		w.must(os.Remove(string(w.secret.File(credential.AccessKeyID))))
		w.must(os.Remove(string(w.secret.File(credential.SecretAccessKey))))
		w.Setenv(credential.EnvRoleURL, address+"/ledgers/prod")
		w.Setenv(credential.EnvWebIdentityToken, c.tokenFile)
		w.Setenv(credential.EnvSTSURL, address+"/sts")
		w.Setenv(credential.EnvPodIdentityToken, "")
		w.Setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "")
		test(c)
	})
}

func (c *cloud) setToken(token string) { c.must(os.WriteFile(c.tokenFile, []byte(token), 0o600)) }

func (c *cloud) note(event string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = slices.Compact(append(c.seen, event))
}

// expect compares the requests so far, without repeats.
func (c *cloud) expect(want ...string) {
	c.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if diff := cmp.Diff(want, c.seen); diff != "" {
		c.Errorf("requests (-want +got):\n%s", diff)
	}
}

func (c *cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/sts":
		c.issue(w, r, stsResponse, r.FormValue("WebIdentityToken"))
	case "/v1/credentials":
		c.issue(w, r, podIdentityResponse, r.Header.Get("Authorization"))
	default:
		_, scope, _ := strings.Cut(r.Header.Get("Authorization"), "Credential=")
		key, _, _ := strings.Cut(scope, "/")
		c.note(key + " " + r.Header.Get("X-Amz-Security-Token"))
		c.store.ServeHTTP(w, r)
	}
}

func (c *cloud) issue(w http.ResponseWriter, r *http.Request, response, token string) {
	c.note("token " + token)
	switch token {
	case "denied":
		http.Error(w, "<Error><Message>a quoted token</Message></Error>", http.StatusForbidden)
	case "hangs":
		<-r.Context().Done()
	case "redirect":
		http.Redirect(w, r, address+":81/elsewhere", http.StatusTemporaryRedirect)
	default:
		fmt.Fprintf(w, response, token, time.Now().Add(time.Hour).Format(time.RFC3339))
	}
}

func (c *cloud) use(a *archive.Archive) {
	c.Helper()
	_, err := a.Check(c.Context())
	c.must(err)
}

func TestRoleGetsTemporaryKeysAndRenewsThem(t *testing.T) {
	for _, variable := range []string{credential.EnvWebIdentityToken, credential.EnvPodIdentityToken} {
		t.Run(variable, func(t *testing.T) {
			inCloud(t, func(c *cloud) {
				c.Setenv(credential.EnvWebIdentityToken, "")
				c.Setenv(variable, c.tokenFile)
				c.Setenv(podIdentityURL, "http://169.254.170.23/v1/credentials")
				a := c.open()
				c.use(a)
				c.setToken("2")
				time.Sleep(40 * time.Minute) // on virtual time
				c.use(a)
				c.expect("token 1", "key-1 session-1")
				time.Sleep(10 * time.Minute)
				c.use(a)
				c.expect("token 1", "key-1 session-1", "token 2", "key-2 session-2")
			})
		})
	}
}

func TestRoleOutlastsAFailingTokenService(t *testing.T) {
	for token, want := range map[string]string{
		"denied":   "if that lasts, check the role's name and its trust policy",
		"redirect": "if that lasts, check the role's name and its trust policy",
		"hangs":    "context deadline exceeded",
	} {
		t.Run(token, func(t *testing.T) {
			inCloud(t, func(c *cloud) {
				c.setToken(token)
				a := c.open()
				_, err := a.Check(c.Context())
				explained := strings.HasSuffix(fmt.Sprint(err), "no keys from the token service: "+want)
				if !explained || errors.As(err, new(*archive.RefusedError)) {
					c.Errorf("expected an error that may pass, with %q, found %v", want, err)
				}
				c.setToken("2")
				c.use(a)
				c.expect("token "+token, "token 2", "key-2 session-2")
			})
		})
	}
}

func TestRoleIsRefusedBeyondItsGrant(t *testing.T) {
	type pairs = map[string]string
	for name, test := range map[string]struct {
		env, secret pairs
		want        string
	}{
		"no grant":       {pairs{credential.EnvRoleURL: ""}, nil, "Only the administrator can grant"},
		"grant, no host": {pairs{credential.EnvRoleURL: "http:/"}, nil, "TAUD_ARCHIVE_ROLE_URL: expected s3://"},
		"another host":   {nil, pairs{"url": "https://evil.test/ledgers/prod"}, "at or below"},
		"another bucket": {nil, pairs{"url": address + "/mine/prod"}, "at or below"},
		"longer name":    {nil, pairs{"url": address + "/ledgers/production"}, "at or below"},
		"parent folder":  {nil, pairs{"url": address + "/ledgers/prod/%2e%2e/other"}, "expected s3://"},
		"half of a key":  {nil, pairs{"secret-access-key": "x"}, "only a part of the access key"},
		"node's role":    {pairs{credential.EnvWebIdentityToken: ""}, nil, "own role is never used"},
		"http to STS":    {pairs{credential.EnvSTSURL: "http://sts.test"}, nil, "STS: expected an https URL"},
		"http to the store": {
			pairs{credential.EnvRoleURL: "http://minio.test/ledgers"}, pairs{"url": "http://minio.test/ledgers"},
			"http on this machine only",
		},
		"Pod Identity without its URL": {
			pairs{credential.EnvWebIdentityToken: "", credential.EnvPodIdentityToken: "token", podIdentityURL: ""},
			nil, "FULL_URI: expected an https URL",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inCloud(t, func(c *cloud) {
				for variable, value := range test.env {
					c.Setenv(variable, value)
				}
				for key, value := range test.secret {
					c.setSecret(key, value)
				}
				_, err := archive.Open(c.secret, agent)
				if !errors.As(err, new(*archive.RefusedError)) || !strings.Contains(err.Error(), test.want) {
					c.Errorf("expected a refusal with %q, found %v", test.want, err)
				}
			})
		})
	}
}

func TestTemporaryKeyInTheSecretComesBeforeTheRole(t *testing.T) {
	inCloud(t, func(c *cloud) {
		c.setSecret(credential.AccessKeyID, "own-key")
		c.setSecret(credential.SecretAccessKey, "secret")
		c.setSecret(credential.SessionToken, "own-session")
		c.use(c.open())
		c.expect("own-key own-session")
	})
}
