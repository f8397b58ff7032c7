package lease

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// API is the part of the Kubernetes API that the daemon uses, and all that its Role grants.
type API interface {
	// Get reads the Lease. The error is NotFound if there is none.
	Get(context.Context) (*coordinationv1.Lease, error)
	// Update replaces the Lease and returns it as stored. The error is Conflict if the Lease was
	// changed, deleted or recreated since it was read.
	Update(context.Context, *coordinationv1.Lease) (*coordinationv1.Lease, error)
	// Watch sends the current Lease, and then every change.
	Watch(context.Context) (watch.Interface, error)
	// RiskPolicy reads the policy of the Lease's namespace, without its status. The caller must not
	// change it. The error is NotFound if there is none, or if its CRD is not installed.
	RiskPolicy(context.Context) (*v1alpha1.RiskPolicy, error)
	// Resource reads the agent's own TauDaemon, which has that name. The error is NotFound if it is gone.
	Resource(ctx context.Context, name string) (*Resource, error)
}

// watchTimeout bounds a watch, because a dead connection is indistinguishable from an unchanged
// Lease.
const watchTimeout = 5 * time.Minute

// Client implements API with a REST client.
type Client struct {
	rest            rest.Interface
	namespace, name string
	// policy is the RiskPolicy as last read, or nil.
	policy atomic.Pointer[v1alpha1.RiskPolicy]
	// absent is set if the last read found that there is no RiskPolicy.
	absent atomic.Bool
	// failures counts the consecutive reads of the RiskPolicy that have failed.
	failures atomic.Int64
}

// NewClient returns a Client for one Lease. It registers no other types, which avoids the memory
// cost of the full Kubernetes scheme.
func NewClient(cfg *rest.Config, namespace, name string) (*Client, error) {
	scheme := runtime.NewScheme()
	if err := coordinationv1.AddToScheme(scheme); err != nil {
		return nil, err
	}
	c := rest.CopyConfig(cfg)
	c.APIPath = "/apis"
	c.GroupVersion = &coordinationv1.SchemeGroupVersion
	c.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	// With HTTP/1.1, a request that times out closes its connection, and the retry dials a new one.
	// With HTTP/2, all retries would share one dead connection for up to 45 s, which is longer than
	// the default lease.
	c.NextProtos = []string{"http/1.1"}
	if c.UserAgent == "" {
		c.UserAgent = "taud"
	}
	r, err := rest.RESTClientFor(c)
	if err != nil {
		return nil, err
	}
	return &Client{rest: r, namespace: namespace, name: name}, nil
}

// Environment variables that the operator sets in a daemon's pod.
const (
	// EnvLease names the Lease.
	EnvLease = "LEASE_NAME"
	// EnvNamespace and EnvPodUID hold the pod's namespace and UID, from the downward API.
	EnvNamespace = "POD_NAMESPACE"
	EnvPodUID    = "POD_UID"
	// EnvTokenDir holds the folder with the files token and ca.crt, for the API server.
	EnvTokenDir = "TAUD_TOKEN_DIR"
)

// FromEnv returns the API for this process's Lease, and its pod's UID. If neither EnvLease nor
// EnvPodUID is set, the process is not in an operator-managed pod: FromEnv returns a nil API, and
// the caller can use Unfenced. If only some variables are set, it returns an error, and the caller
// must not run unfenced.
func FromEnv(getenv func(string) string) (api API, podUID string, err error) {
	name := getenv(EnvLease)
	namespace := getenv(EnvNamespace)
	podUID = getenv(EnvPodUID)
	if name == "" && podUID == "" {
		return nil, "", nil
	}
	for _, v := range []struct{ env, value string }{{EnvLease, name}, {EnvNamespace, namespace}, {EnvPodUID, podUID}} {
		if v.value == "" {
			return nil, "", fmt.Errorf("environment variable %s must be set when %s or %s is set",
				v.env, EnvLease, EnvPodUID)
		}
	}
	config, err := inCluster(getenv)
	if err != nil {
		return nil, "", fmt.Errorf("lease %s/%s: %w", namespace, name, err)
	}
	c, err := NewClient(config, namespace, name)
	if err != nil {
		return nil, "", err
	}
	return c, podUID, nil
}

// inCluster returns the access to the API server with the pod's projected token. The token is read
// again when the kubelet renews it. Unlike rest.InClusterConfig, it does not fix the token's folder.
func inCluster(getenv func(string) string) (*rest.Config, error) {
	host := getenv("KUBERNETES_SERVICE_HOST")
	port := getenv("KUBERNETES_SERVICE_PORT")
	if host == "" || port == "" {
		return nil, rest.ErrNotInCluster
	}
	dir := cmp.Or(getenv(EnvTokenDir), "/var/run/secrets/kubernetes.io/serviceaccount")
	return &rest.Config{
		Host:            "https://" + net.JoinHostPort(host, port),
		BearerTokenFile: filepath.Join(dir, "token"),
		TLSClientConfig: rest.TLSClientConfig{CAFile: filepath.Join(dir, "ca.crt")},
		// Bypass any outbound proxy: it cannot reach the cluster, and must not see the token.
		Proxy: func(*http.Request) (*url.URL, error) { return nil, nil },
	}, nil
}

// Get implements API.
func (c *Client) Get(ctx context.Context) (*coordinationv1.Lease, error) {
	l := &coordinationv1.Lease{}
	return l, c.rest.Get().Namespace(c.namespace).Resource("leases").Name(c.name).MaxRetries(0).Do(ctx).Into(l)
}

// Update implements API.
func (c *Client) Update(ctx context.Context, in *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	l := &coordinationv1.Lease{}
	return l, c.rest.Put().Namespace(c.namespace).Resource("leases").Name(c.name).MaxRetries(0).Body(in).Do(ctx).Into(l)
}

// Watch implements API.
func (c *Client) Watch(ctx context.Context) (watch.Interface, error) {
	return c.rest.Get().Namespace(c.namespace).Resource("leases").
		Param("watch", "true").
		// The Role names this one Lease, so the server grants a watch only with this selector.
		Param("fieldSelector", fields.OneTermEqualSelector("metadata.name", c.name).String()).
		Param("timeoutSeconds", strconv.Itoa(int(watchTimeout.Seconds()))).
		Watch(ctx)
}

// get returns a request for one of our custom resources in the Lease's namespace.
func (c *Client) get(resource string) *rest.Request {
	return c.rest.Get().AbsPath("/apis", v1alpha1.GroupVersion.String()).Namespace(c.namespace).
		Resource(resource).MaxRetries(0)
}

// decode decodes the response to such a request, or returns its error.
func decode(result rest.Result, kind string, into any) error {
	if err := result.Error(); err != nil {
		return err
	}
	body, _ := result.Raw() // it has no other error
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("decode the %s: %w", kind, err)
	}
	return nil
}
