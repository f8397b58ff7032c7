package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Labels and annotations of the children.
const (
	// LabelName holds the TauDaemon's name on every child. The operator's cache holds labelled
	// objects only. A volume claim with this label belongs to the resource of that name, even if an
	// earlier resource of the same name made the claim.
	LabelName = "taudaemon.io/name"
	// LabelAccount holds, on the Lease of a Live resource, the digest of its venue account.
	LabelAccount = v1alpha1.LabelAccount
	// AnnotationHeldLive marks a volume claim that has held the ledger of a Live resource. Such a
	// claim is never deleted with its resource.
	AnnotationHeldLive = "taudaemon.io/held-live-ledger"
	// AnnotationLostHead marks a volume claim that the operator created to replace a deleted one. It
	// holds the last ledger head that was witnessed on the deleted claim.
	AnnotationLostHead = "taudaemon.io/lost-head"
	// AnnotationTemplate holds, on the StatefulSet, the approved pod template as JSON. The operator
	// applies the approved template again while a newer one has to wait.
	AnnotationTemplate = "taudaemon.io/approved-template"
	// annotationStrategyPod holds, on the StatefulSet, the strategy's pod that belongs to that template.
	annotationStrategyPod = "taudaemon.io/approved-strategy"
	// AnnotationStopped marks a StatefulSet that the operator has scaled to zero because the agent must not
	// run. It distinguishes a suspension from a kubectl scale.
	AnnotationStopped = "taudaemon.io/stopped"
	// AnnotationInputs holds, on the StatefulSet, hashes of the spec that its pod was created from.
	// They distinguish a user's edit from a new version of the daemon.
	AnnotationInputs = "taudaemon.io/inputs"
	// AnnotationTemplateDigest identifies the template that a pod was created from.
	AnnotationTemplateDigest = "taudaemon.io/template-digest"
	// AnnotationApplied holds, on every child, a digest of what was applied. It detects that a field
	// is no longer wanted, which comparing the wanted fields cannot.
	AnnotationApplied = "taudaemon.io/applied-digest"
)

// ContainerName is the name of the daemon's container.
const ContainerName = "taud"

// StrategyContainerName is the name of the container of spec.strategy.program.
const StrategyContainerName = "strategy"

const (
	labelApp = "app.kubernetes.io/name"
	// annotationDefaultContainer makes kubectl logs and kubectl exec choose our container, also if
	// an admission webhook has put another one first.
	annotationDefaultContainer = "kubectl.kubernetes.io/default-container"

	appName   = "taudaemon"
	managedBy = "taudaemon-operator"
)

// ChildName returns the name of every child except the ConfigMaps and the strategy's: NAME-taud.
func ChildName(name string) string { return name + "-taud" }

// PodName returns the name of the one pod, which has the StatefulSet's ordinal 0.
func PodName(name string) string { return ChildName(name) + "-0" }

// Labels returns the labels of every child and of the pod. It omits app.kubernetes.io/instance:
// Argo CD treats an object with that label as its own, and would prune the ledger's volume claim.
func Labels(name string) map[string]string {
	return map[string]string{
		labelApp:                       appName,
		"app.kubernetes.io/managed-by": managedBy,
		LabelName:                      name,
	}
}

// Digest returns the SHA-256 of v's JSON in hex. It fails only if v cannot be encoded.
func Digest(v any) (string, error) {
	b, err := json.Marshal(v)
	if err != nil {
		return "", fmt.Errorf("digest of %T: %w", v, err)
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:]), nil
}

// owner returns the controller reference from a child to the resource. The garbage collector
// deletes the child with the resource.
func owner(td *v1alpha1.TauDaemon) *applymeta.OwnerReferenceApplyConfiguration {
	return applymeta.OwnerReference().
		WithAPIVersion(v1alpha1.GroupVersion.String()).
		WithKind("TauDaemon").
		WithName(td.Name).
		WithUID(td.UID).
		WithController(true).
		WithBlockOwnerDeletion(true)
}

func ownerReference(td *v1alpha1.TauDaemon) metav1.OwnerReference {
	return *metav1.NewControllerRef(td, v1alpha1.GroupVersion.WithKind("TauDaemon"))
}
