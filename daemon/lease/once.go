package lease

import (
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// ReportOnce writes a report to the Lease without acquiring it, so that the operator learns why a
// daemon cannot start. r must identify the pod and the boot.
//
// Any change to a Lease resets the wait of every candidate, so call ReportOnce once per reason,
// never periodically.
func ReportOnce(ctx context.Context, api API, r v1alpha1.Report) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout(MaxDuration))
	defer cancel()
	l, err := api.Get(ctx)
	if err != nil {
		return fmt.Errorf("report without the Lease: %w", err)
	}
	if len(l.OwnerReferences) == 0 {
		return nil // no operator reads it
	}
	r.Version = 1
	r.Epoch = epochOf(l)
	text, err := encode(r)
	if err != nil {
		return err
	}
	if l.Annotations == nil {
		l.Annotations = map[string]string{}
	}
	l.Annotations[v1alpha1.AnnotationReport] = text
	if _, err := api.Update(ctx, l); err != nil {
		return fmt.Errorf("report without the Lease: %w", err)
	}
	return nil
}
