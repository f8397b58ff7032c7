package lease

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// The API server answers a list from its cache, and a GET from etcd. A GET of a large policy costs
// it ten times as much as a list of the metadata, so a fleet that followed each error with a GET
// would keep an overloaded server from recovering. But only a GET works while the server's cache is
// stuck.
const (
	// failuresBeforeGet is so low that the GET is sent before the last copy of the policy expires.
	failuresBeforeGet = 2
	// failuresPerGet spaces the further GETs. If a GET fails too, the cache is not the cause.
	failuresPerGet = 8
)

// onlyMetadata is the media type of a list whose items have no spec and no status.
const onlyMetadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"

// RiskPolicy implements API. No request has a resourceVersion, so each read is consistent.
func (c *Client) RiskPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	read := c.listPolicy
	if c.absent.Load() || c.failures.Load()%failuresPerGet == failuresBeforeGet {
		read = c.getPolicy
	}
	policy, err := read(ctx)
	c.absent.Store(apierrors.IsNotFound(err))
	switch {
	case apierrors.IsNotFound(err):
		c.remember(nil)
		return nil, err
	case err != nil:
		c.failures.Add(1)
		return nil, err
	}
	policy.ManagedFields = nil
	policy.Status = v1alpha1.RiskPolicyStatus{}
	c.remember(policy)
	if problem := policy.Undecoded.Spec; problem != "" {
		// A missing limit could permit a buy, and a missing allocation could force a sale.
		return nil, errors.New("the RiskPolicy's " + problem)
	}
	return policy, nil
}

// remember records that the server has responded with this policy, or that it has none.
func (c *Client) remember(policy *v1alpha1.RiskPolicy) {
	c.policy.Store(policy)
	c.failures.Store(0)
}

// listPolicy reads the spec only if it has changed. The kill switch is part of the metadata.
func (c *Client) listPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	known := c.policy.Load()
	accept := onlyMetadata
	if known == nil {
		accept = runtime.ContentTypeJSON
	}
	byName := fields.OneTermEqualSelector("metadata.name", v1alpha1.RiskPolicyName).String()
	request := c.get(v1alpha1.RiskPolicyResource).Param("fieldSelector", byName).SetHeader("Accept", accept)
	var list v1alpha1.RiskPolicyList
	err := decode(request.Do(ctx), "RiskPolicy", &list)
	switch {
	case apierrors.IsForbidden(err):
		return c.getPolicy(ctx)
	case err != nil:
		return nil, err
	case len(list.Items) != 1:
		// Any JSON object decodes as an empty list, so only status 404 proves that there is no
		// policy. A GET that finds nothing is cheap.
		return c.getPolicy(ctx)
	}
	listed := &list.Items[0]
	if known == nil {
		return listed, nil
	}
	if listed.UID != known.UID || listed.Generation != known.Generation {
		c.policy.Store(nil)
		return c.listPolicy(ctx)
	}
	current := *known
	current.ObjectMeta = listed.ObjectMeta
	return &current, nil
}

func (c *Client) getPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	policy := &v1alpha1.RiskPolicy{}
	result := c.get(v1alpha1.RiskPolicyResource).Name(v1alpha1.RiskPolicyName).Do(ctx)
	return policy, decode(result, "RiskPolicy", policy)
}
