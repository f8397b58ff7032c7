package lease

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Resource is the part of the agent's TauDaemon that shows the user's last change.
// It has no other fields, so that a malformed setting can't make it unreadable.
type Resource struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Suspend bool `json:"suspend"`
	} `json:"spec"`
}

// Resource implements API. The request has no resourceVersion, so the read is consistent.
func (c *Client) Resource(ctx context.Context, name string) (*Resource, error) {
	resource := &Resource{}
	// A buy waits for this read, so one reset connection or one throttled request should not end it.
	result := c.get(v1alpha1.TauDaemonResource).Name(name).MaxRetries(1).Do(ctx)
	return resource, decode(result, "TauDaemon", resource)
}
