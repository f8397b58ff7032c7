package archive

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"slices"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const envPodIdentityURL = "AWS_CONTAINER_CREDENTIALS_FULL_URI"

// podIdentityURLs are the endpoints of the EKS Pod Identity Agent. It runs on the pod's own node,
// so plain http is safe.
var podIdentityURLs = []string{"http://169.254.170.23/v1/credentials", "http://[fd00:ec2::23]/v1/credentials"}

// errNoKeys marks an error of the token service, in words that are safe to show.
var errNoKeys = errors.New("the role got no keys from the token service")

// role is the client library's provider, which renews its keys after four fifths of their lifetime.
type role struct{ *credentials.IAM }

// newRole returns the keys of the role in the environment. region becomes a part of the token
// service's host name, so it must come from the granted URL, never from the Secret's region.
//
// It requires a token file. Without one, the library would take the machine's own role, which no
// administrator has granted, and which a local strategy could take too.
func newRole(region string) (*credentials.Credentials, error) {
	transport := httpx.NewTransport()
	transport.Settings.DisableKeepAlives = true
	provider := &credentials.IAM{Region: region, Client: &http.Client{
		Transport:     transport,
		Timeout:       requestTime / 2, // The library drops the request's deadline.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	const notPrivate = "%s: expected an https URL (http on this machine only), found another text"
	switch {
	case os.Getenv(credential.EnvWebIdentityToken) != "":
		provider.Endpoint = os.Getenv(credential.EnvSTSURL)
		if provider.Endpoint != "" && !credential.Private(provider.Endpoint) {
			return nil, refused(notPrivate, credential.EnvSTSURL)
		}
	case os.Getenv(credential.EnvPodIdentityToken) != "":
		transport.Settings.Proxy = nil // It would see the token.
		address := os.Getenv(envPodIdentityURL)
		if !credential.Private(address) && !slices.Contains(podIdentityURLs, address) {
			return nil, refused(notPrivate, envPodIdentityURL)
		}
	default:
		return nil, refused("expected the role's token in %s or %s, found neither, and the machine's own role is "+
			"never used. With EKS Pod Identity, associate the agent's ServiceAccount, and restart its pod",
			credential.EnvWebIdentityToken, credential.EnvPodIdentityToken)
	}
	return credentials.New(role{provider}), nil
}

// RetrieveWithCredContext implements credentials.Provider. It returns errNoKeys if it obtains no
// keys for the role. Its errors do not quote the server.
func (r role) RetrieveWithCredContext(c *credentials.CredContext) (credentials.Value, error) {
	keys, err := r.IAM.RetrieveWithCredContext(c)
	switch {
	case err == nil && keys.AccessKeyID != "":
		return keys, nil
	case errors.As(err, new(*fs.PathError)):
		return keys, fmt.Errorf("%w: %w", errNoKeys, err)
	case errors.As(err, new(*url.Error)):
		return keys, fmt.Errorf("%w: %w", errNoKeys, httpx.Cause(err))
	}
	return keys, fmt.Errorf("%w: if that lasts, check the role's name and its trust policy", errNoKeys)
}
