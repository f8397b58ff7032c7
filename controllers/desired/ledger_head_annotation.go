package desired

import (
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// AnnotationAnchors holds, on the volume claim, the Anchors of the volume's ledgers as JSON. A
// recreated resource recovers them from there.
const AnnotationAnchors = "taudaemon.io/ledger-anchors"

// Anchor is a ledger head that the operator witnessed, with the key that it pinned.
type Anchor struct {
	v1alpha1.LedgerReport
	// Time at which the operator wrote the anchor, by its own clock.
	Time metav1.Time `json:"time"`
}

// Anchors maps the folder of each ledger on a volume to its anchor.
type Anchors map[string]Anchor

// UnmarshalJSON refuses an anchor of a newer format, which this release might misread.
func (a *Anchor) UnmarshalJSON(text []byte) error {
	type plain Anchor
	return stored.Unmarshal(text, (*plain)(a))
}

// EncodeAnchors returns the value of the annotation.
func EncodeAnchors(a Anchors) (string, error) {
	b, err := json.Marshal(a)
	if err != nil {
		return "", fmt.Errorf("encode anchors: %w", err)
	}
	return string(b), nil
}

// DecodeAnchors returns the anchors in a claim's annotations. A new claim has none.
func DecodeAnchors(annotations map[string]string) (Anchors, error) {
	text, found := annotations[AnnotationAnchors]
	if !found {
		return nil, nil
	}
	a := Anchors{}
	if err := json.Unmarshal([]byte(text), &a); err != nil {
		return nil, fmt.Errorf("annotation %s of the PersistentVolumeClaim: %w", AnnotationAnchors, err)
	}
	return a, nil
}

// BuildClaimAnchors returns the apply configuration that sets the anchors and our labels on the
// claim. The operator applies it with a separate field manager, so claim and anchors
// change independently. The UID prevents the request from creating a claim if the old one is gone.
func BuildClaimAnchors(
	td *v1alpha1.TauDaemon, claim metav1.Object, encoded string,
) *applycore.PersistentVolumeClaimApplyConfiguration {
	return applycore.PersistentVolumeClaim(claim.GetName(), td.Namespace).
		WithUID(claim.GetUID()).
		WithLabels(Labels(td.Name)).
		WithAnnotations(map[string]string{AnnotationAnchors: encoded})
}
