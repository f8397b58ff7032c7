package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// LedgerSpec configures the ledger, which records every tick.
type LedgerSpec struct {
	// archive copies every record of the ledger to an S3-compatible object store. If the agent's
	// volume is lost or damaged, the daemon restores the ledger from that copy. A buy waits until
	// its record is in the archive, but a sale never waits. By default, there is no archive.
	// +optional
	Archive ArchiveSpec `json:"archive,omitzero"`

	// retention is how long the daemon keeps a record before deleting it, such as 90d.
	// By default, records are kept forever. Without a cluster, records are deleted only if you also
	// set ledger.archive. The remaining ledger can still be verified, but
	// you can read deleted records only in an archive or a backup. Changing this field does not
	// restart the pod.
	// +kubebuilder:validation:XValidation:rule="self.contains('d') ? duration(self.replace('d', 'h')).getHours() + 23 * int(self.find('[0-9]+')) <= 87600 : duration(self) >= duration('1h') && duration(self) <= duration('87600h')",message="must be from 1h to 3650d (ten years)"
	// +optional
	Retention Duration `json:"retention,omitempty"`

	// volume configures the PersistentVolumeClaim that holds the ledger in a cluster.
	// +kubebuilder:default={}
	// +optional
	Volume VolumeSpec `json:"volume,omitzero"`
}

// ArchiveSpec names the ledger's archive.
type ArchiveSpec struct {
	// secretRef names the Secret with the archive's settings. Its key url holds the archive's
	// address. Its key ledger-key holds a random text, from which the daemon derives the key that
	// signs the ledger. Unless the pod logs in with a cloud role, add access-key-id and
	// secret-access-key. The keys region and session-token are optional. Agents with different
	// names can share the Secret.
	// +required
	SecretRef SecretReference `json:"secretRef"`
}

// Enabled reports whether the ledger has an archive.
func (a ArchiveSpec) Enabled() bool { return a.SecretRef.Name != "" }

// DeletePolicy selects what happens to the ledger's volume when the resource is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete
type DeletePolicy string

const (
	// VolumeRetain keeps the PersistentVolumeClaim when the resource is deleted.
	VolumeRetain DeletePolicy = "Retain"
	// VolumeDelete deletes it with the resource, unless it ever held the ledger of a Live agent.
	VolumeDelete DeletePolicy = "Delete"
)

// VolumeSpec is the volume that holds the ledger.
//
// +kubebuilder:validation:XValidation:rule="has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",fieldPath=".storageClassName",message="is immutable, even if unset: the volume claim is created with it. To change the class, back up the ledger if there is one. Then delete this TauDaemon and the PersistentVolumeClaim of its pod, and apply it again"
type VolumeSpec struct {
	// size is how much storage to request for the ledger. You can increase it later if the storage
	// class allows volume expansion. A value below the current size has no effect. Default: 10Gi.
	// +kubebuilder:validation:XValidation:rule="size(string(self)) <= 64 && !string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).isGreaterThan(quantity('0'))",message="must be above 0, with at most 64 characters, such as 10Gi"
	// +kubebuilder:default="10Gi"
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// storageClassName is the storage class of the volume. By default, the cluster's default class
	// is used. You can't change this field after you have created the TauDaemon.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`

	// accessMode is the Kubernetes access mode of the volume. Use ReadWriteOnce if your storage
	// does not support ReadWriteOncePod. You can't change this field after you have created the
	// TauDaemon. Default: ReadWriteOncePod.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="is immutable: the volume already exists"
	// +kubebuilder:validation:Enum=ReadWriteOncePod;ReadWriteOnce
	// +kubebuilder:default=ReadWriteOncePod
	// +optional
	AccessMode corev1.PersistentVolumeAccessMode `json:"accessMode,omitempty"`

	// onDelete selects what happens to the volume when you delete the TauDaemon: Retain keeps it,
	// and Delete deletes it. A volume that ever held the ledger of a Live agent is always kept.
	// Default: Retain.
	// +kubebuilder:default=Retain
	// +optional
	OnDelete DeletePolicy `json:"onDelete,omitempty"`
}
