package lease

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// attestTime is the timeout for signing a report, so that a hung disk does not delay the renewal.
const attestTime = 500 * time.Millisecond

// WitnessedOn returns the ledger head that the operator has witnessed, according to the Lease. It
// returns the zero value if there is none.
func WitnessedOn(l *coordinationv1.Lease) (w v1alpha1.Witnessed, err error) {
	s, ok := l.Annotations[v1alpha1.AnnotationWitnessed]
	if !ok {
		return w, nil
	}
	if err := stored.Unmarshal([]byte(s), &w); err != nil {
		return v1alpha1.Witnessed{}, fmt.Errorf("annotation %s: expected a witnessed head as JSON, found %.100q: %w",
			v1alpha1.AnnotationWitnessed, s, err)
	}
	return w, nil
}

// provenFrom returns the ledger size from which the next consistency proof must start, or 0 if none
// is known. That is the size that the operator requests, or else the size in the report on the
// Lease, which the operator has seen. l must be the Lease that the report is written to, so that
// the write conflicts if the operator has requested another size meanwhile.
func provenFrom(l *coordinationv1.Lease) int64 {
	if w, err := WitnessedOn(l); err == nil && w.Size > 0 {
		return w.Size
	}
	var before v1alpha1.Report
	err := json.Unmarshal([]byte(l.Annotations[v1alpha1.AnnotationReport]), &before)
	if err != nil || before.Ledger == nil {
		return 0
	}
	return before.Ledger.Size
}

var errAttesting = errors.New("an earlier report is still being signed")

// attested returns the report with a signature and a consistency proof from the given size. If
// signing fails, it returns the report unchanged, and the operator accepts all of it except the
// ledger head.
func (h *Held) attested(r v1alpha1.Report, from int64) v1alpha1.Report {
	if h.o.Attest == nil || r.Ledger == nil {
		return r
	}
	err := errAttesting
	if h.attesting.CompareAndSwap(false, true) {
		signed := r
		signed.Ledger = new(*r.Ledger)
		done := make(chan error, 1)
		go func() {
			err := h.o.Attest(&signed, from)
			h.attesting.Store(false)
			done <- err
		}()
		timer := time.NewTimer(attestTime)
		defer timer.Stop()
		select {
		case err = <-done:
		case <-timer.C:
			err = fmt.Errorf("timed out after %v", attestTime)
		}
		if err == nil {
			return signed
		}
	}
	h.o.Log.Error(err, "the reported ledger head is not signed")
	return r
}

// asked reports whether the operator is waiting for a proof from a different size than the last
// report used.
func (h *Held) asked() bool {
	w, err := WitnessedOn(h.latest)
	return err == nil && w.Size > 0 && w.Size != h.provenFrom
}
