package plan

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// Plan is what a pass will do.
type Plan struct {
	// Stalled says what a person has to change, or is nil.
	Stalled *Problem
	// Waiting says which children of an earlier resource have to go first, or "".
	Waiting string
	// HandsOff: no child is applied. Commands still reach the daemon.
	HandsOff bool
	// Frozen: the pod that runs stays as it is, and no pod is started. The agent still obeys
	// a stop.
	Frozen bool

	// Template to apply: the wanted or the approved one, or nil if there is none yet.
	Template *desired.Template
	// Held says why the wanted template is not applied yet, or the pod not replaced, or is nil.
	Held *Problem
	// NewLedger: nothing runs, and the next pod has the ledger of another mode or market.
	NewLedger bool
	// Replicas of the StatefulSet.
	Replicas int32
	// DeletePod is the UID of a pod of an old template that is replaced now, or "".
	DeletePod types.UID

	// Commands for the daemon.
	Commands v1alpha1.Commands
	// TellDaemon is what the daemon must learn about the witnessed ledger head.
	TellDaemon v1alpha1.Witnessed
	// Anchors to write to the volume claim, or nil if none is due.
	Anchors desired.Anchors
	// Flattening: the stop waits for the position to be sold.
	Flattening bool
	// GaveUp says why a stop no longer waits for the sale, or "".
	GaveUp string
	// ReleaseFinalizer lets the deletion go on.
	ReleaseFinalizer bool
}

// Problem says why something is not as declared.
type Problem struct{ Reason, Message string }

// Decide returns what to do about what was observed. It is pure, and every rule with consequences
// is here, in stop.go or in update.go.
func Decide(o *Observed) *Plan {
	td := o.TauDaemon
	p := &Plan{
		Commands: v1alpha1.Commands{
			Acknowledge:      Command(td, v1alpha1.AnnotationRelease),
			FlattenIfDeleted: td.Spec.OnStop == v1alpha1.StopFlatten,
			Halt:             o.HeadState.halt(),
			LogLevel:         logLevel(td),
			Retention:        o.retention(),
		},
		TellDaemon: o.unknownToDaemon(),
		Anchors:    o.anchorsDue(),
	}
	decideStop(o, p)
	if !td.DeletionTimestamp.IsZero() {
		// The garbage collector deletes the children. If the operator applied one now, it would
		// come back.
		p.HandsOff = true
		p.ReleaseFinalizer = !p.Flattening
		return p
	}
	decideStalled(o, p)
	if !p.HandsOff {
		decideTemplate(o, p)
	}
	return p
}

// decideStalled finds what a person has to change before the operator can go on. A stalled resource
// still stops on request, and a running daemon is not stopped by a bad edit.
func decideStalled(o *Observed, p *Plan) {
	volume := claimProblem(o)
	p.Frozen = o.Frozen()
	switch {
	case o.AccountUser != "":
		p.Stalled = &Problem{v1alpha1.ReasonAccountInUse,
			fmt.Sprintf("the venue account (%s) is in use by %s, and only one daemon may trade on an account: "+
				"delete that one, or set mode to Paper here, wait until status.mode is Paper, and then name another account",
				desired.Account(o.TauDaemon), o.AccountUser)}
		if o.mode() == v1alpha1.ModeLive {
			p.Replicas = 0 // a stop that keeps the position
		}
	case len(o.Taken) > 0:
		p.Stalled = &Problem{v1alpha1.ReasonNameTaken,
			fmt.Sprintf("%s exists and does not belong to this resource, so the operator leaves it alone: delete or rename it", o.Taken[0])}
	case volume != nil:
		p.Stalled = volume
	case o.ImageRefused != "":
		p.Stalled = &Problem{ReasonImageNotAllowed, fmt.Sprintf("spec.pod.image: expected an image that the operator allows, found %s: "+
			"remove the field, or have the operator started with --allowed-images=%s", o.ImageRefused, o.ImageRefused)}
	case o.WantedErr != nil:
		p.Stalled = &Problem{v1alpha1.ReasonInvalidConfig, o.WantedErr.Error()}
	}
	// Nothing is begun that could not go on. An invalid configuration may be mended any time, so
	// the other children are made.
	p.HandsOff = o.StatefulSet == nil && p.Stalled != nil && p.Stalled.Reason != v1alpha1.ReasonInvalidConfig
	if len(o.Leaving) > 0 {
		p.Waiting = o.Leaving[0] + " of an earlier resource is being deleted"
	}
}

// Frozen reports whether the pod must stay as it is until a person acts. An agent on paper whose
// venue account is in use trades on paper until the account is free.
func (o *Observed) Frozen() bool {
	return claimProblem(o) != nil || o.ImageRefused != "" || slices.ContainsFunc(o.Taken, podNeeds) ||
		o.AccountUser != "" && o.mode() != v1alpha1.ModeLive
}

// claimProblem says what is wrong with the volume claim, or returns nil.
func claimProblem(o *Observed) *Problem {
	if o.Claim == nil {
		return nil
	}
	if o.Claim.DeletionTimestamp != nil {
		return &Problem{ReasonVolumeDeleting, fmt.Sprintf("PersistentVolumeClaim %s, which holds the ledger, is being deleted, "+
			"and goes when the pod stops: "+
			"copy the ledger before that, with taud ledger backup", o.Claim.Name)}
	}
	if text := mismatch(o.Claim, o.TauDaemon.Spec.Ledger.Volume); text != "" {
		return &Problem{ReasonVolumeMismatch,
			text + ". Delete this resource and apply it with the claim's value, or delete the claim if its ledger is not needed"}
	}
	return nil
}

// podNeeds reports whether a new pod would depend on that object. A pod runs without its Service.
func podNeeds(object string) bool {
	return !strings.HasPrefix(object, "Service ") && !strings.HasPrefix(object, "NetworkPolicy ")
}

// mismatch says where an existing claim differs from the spec in a field that can't be changed, or
// "".
func mismatch(claim *corev1.PersistentVolumeClaim, v v1alpha1.VolumeSpec) string {
	if v.StorageClassName != nil && claim.Spec.StorageClassName != nil && *v.StorageClassName != *claim.Spec.StorageClassName {
		return fmt.Sprintf("PersistentVolumeClaim %s: storageClassName: expected %q as in spec.ledger.volume, found %q, which can't be changed",
			claim.Name, *v.StorageClassName, *claim.Spec.StorageClassName)
	}
	if len(claim.Spec.AccessModes) != 1 || claim.Spec.AccessModes[0] != v.AccessMode {
		return fmt.Sprintf("PersistentVolumeClaim %s: accessModes: expected [%s] as in spec.ledger.volume, found %v, which can't be changed",
			claim.Name, v.AccessMode, claim.Spec.AccessModes)
	}
	return ""
}

// mode returns the mode that runs.
func (o *Observed) mode() v1alpha1.Mode { return desired.ModeOf(o.ledger()) }

// ledger returns the folder of the ledger that the agent's pod has, or would have.
func (o *Observed) ledger() string {
	switch {
	case o.Applied != nil:
		return o.Applied.Ledger
	case o.Wanted != nil:
		return o.Wanted.Template.Ledger
	}
	return desired.LedgerFolder(o.TauDaemon)
}

func (o *Observed) LiveReplicas() int32 {
	if o.StatefulSet == nil {
		return 0
	}
	if o.StatefulSet.Spec.Replicas == nil {
		return 1
	}
	return *o.StatefulSet.Spec.Replicas
}

// Clip shortens a text to at most that many bytes, without cutting a character.
func Clip(text string, bytes int) string {
	return strings.ToValidUTF8(text[:min(bytes, len(text))], "")
}
