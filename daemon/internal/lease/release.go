package lease

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Release implements Leadership. It retries until ctx is done or the deadline has passed.
func (h *Held) Release(ctx context.Context, last v1alpha1.Report) error {
	return h.release(ctx, new(h.stamp(last)))
}

// Yield releases the Lease but leaves the previous daemon's report on it. It is for a daemon that
// has not acted.
func (h *Held) Yield(ctx context.Context) error { return h.release(ctx, nil) }

func (h *Held) release(ctx context.Context, last *v1alpha1.Report) error {
	h.end(ErrReleased)
	h.done.Wait()
	if err := h.Err(); errors.Is(err, ErrLost) {
		return err
	}
	for mayBeReleased := false; ; {
		err := h.markReleased(ctx, last, &mayBeReleased)
		if err == nil || errors.Is(err, ErrLost) {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("lease not released, the next daemon waits for %v: %w", h.me.silence(h.latest), err)
		case <-time.After(pollInterval / 5):
		}
	}
}

// markReleased writes the release mark and the final report. It rereads the Lease first, because a
// write that timed out may still have been applied. It sets mayBeReleased when it tries a write.
func (h *Held) markReleased(ctx context.Context, last *v1alpha1.Report, mayBeReleased *bool) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout(h.o.Duration))
	defer cancel()
	l, err := h.o.API.Get(ctx)
	if apierrors.IsNotFound(err) {
		return nil // deleted with its resource, so there is no successor
	}
	if err != nil {
		return err
	}
	// An earlier attempt may have succeeded although its response was lost, and a successor may already act. A
	// second mark would erase its claim, and let a third daemon begin at once.
	if *mayBeReleased && ptr.Deref(l.Spec.HolderIdentity, "") != h.me.holder() {
		return nil
	}
	switch d := classify(l, &h.me, 0, 0); {
	case d.outcome == leaseOrphaned:
		return nil // no successor here either
	case d.outcome != leaseHeld:
		return fmt.Errorf("%w: %s", ErrLost, d.why)
	case h.o.Clock() >= time.Duration(h.deadline.Load()):
		return fmt.Errorf("%w: its deadline passed before it was released", ErrLost)
	}
	h.latest = l
	l = h.renewal(last, provenFrom(l))
	h.me.markReleased(l, time.Now())
	*mayBeReleased = true
	_, err = h.o.API.Update(ctx, l)
	return err
}
