package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// TickSpec sets the timing of the daemon's ticks.
type TickSpec struct {
	// interval is the time from one regular tick to the next, so 1h means one decision an hour.
	// Minutes to hours are typical. A restart, a pushed signal or a command can add an extra tick,
	// which shortens neither the holding time nor the cooldown. Settings that count ticks grow with
	// the interval: with 24h, the default cooldown of 8 ticks blocks buys for eight days after a
	// sale. To avoid that, write a duration in risk.cooldown. Default: 1m.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="self.contains('d') ? self == '1d' : duration(self) >= duration('50ms') && duration(self) <= duration('24h')",message="must be from 50ms to 24h"
	// +optional
	Interval Duration `json:"interval,omitempty"`

	// deadline is how long one tick may take, from fetching prices to writing the ledger. A tick
	// that takes longer blocks buys, but causes no sale.
	//
	// The default is 5s if the venue is an exchange, and 30s with venue.uniswapV2. It is also 30s
	// if engine.tau has both protocol: File and runs: All. Otherwise the default is tick.interval,
	// but at least 1s and at most 5s.
	// +kubebuilder:validation:XValidation:rule="!self.contains('d') && duration(self) >= duration('10ms') && duration(self) <= duration('150s')",message="must be from 10ms to 150s: the Lease is at least four times as long, and at most 10m"
	// +optional
	Deadline Duration `json:"deadline,omitempty"`
}

// ReleasePolicy selects how a quarantine ends.
//
// +kubebuilder:validation:Enum=Auto;Manual
type ReleasePolicy string

const (
	// ReleaseAuto ends it after quarantine.clearTicks clean ticks.
	ReleaseAuto ReleasePolicy = "Auto"
	// ReleaseManual ends it only when the user releases it.
	ReleaseManual ReleasePolicy = "Manual"
)

// QuarantineSpec configures how a quarantine ends.
type QuarantineSpec struct {
	// release selects how a quarantine ends. With Auto, it ends by itself after clearTicks ticks
	// without a fault. With Manual, it lasts until you release the agent. Some causes, such as
	// reaching the drawdown limit, always need a manual release.
	//
	// To release the agent, run kubectl tau resume NAME --incident ID, with the ID from
	// status.quarantine.incident. Fix the cause first, or a new quarantine begins at once.
	// Default: Auto.
	// +kubebuilder:default=Auto
	// +optional
	Release ReleasePolicy `json:"release,omitempty"`

	// clearTicks is how many ticks in a row must pass without a fault before a quarantine ends by
	// itself. If tick.interval is above 30s, the daemon runs these ticks 4 seconds apart, so that
	// an agent with a long interval does not wait for days. Default: 10.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ClearTicks int32 `json:"clearTicks,omitempty"`

	// failHoldTicks is the number of ticks for which the Tau specs remember a fault, such as a
	// rejected order. The agent buys nothing during those ticks. Default: 2.
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=63
	// +optional
	FailHoldTicks int32 `json:"failHoldTicks,omitempty"`
}

// LedgerSpec configures the ledger, which records every tick.
type LedgerSpec struct {
	// archive copies every record of the ledger to an S3-compatible object store. If the agent's
	// volume is lost or damaged, the daemon restores the ledger from that copy. A buy waits until
	// its record is in the archive, but a sale never waits. By default, there is no archive.
	// +optional
	Archive ArchiveSpec `json:"archive,omitzero"`

	// retention is how long the daemon keeps a record before deleting it, such as 90d.
	// By default, records are kept forever. The remaining ledger can still be verified, but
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
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).isGreaterThan(quantity('0'))",message="must be above 0, such as 10Gi"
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

// LeaseSpec configures the daemon's Lease, and so how long an API server outage it tolerates.
type LeaseSpec struct {
	// duration is how long the daemon may go on sending orders after it last renewed its Lease. If
	// the Kubernetes API server is down, the daemon stops buying as soon as a renewal is overdue.
	// It can still sell until this time is over. Near the end, by default in the last 10 seconds,
	// it no longer cancels its stop order at the exchange to make a sale.
	//
	// A longer duration slows down the first start in mode Live, and a takeover on another node
	// after a crash. Both wait for the duration plus 10 %.
	//
	// The default is four times tick.deadline, but at least 30s. For a Live agent without
	// risk.exchangeStop, it is at least 5m, so that the stop-loss keeps working during an upgrade
	// of the control plane.
	// +kubebuilder:validation:XValidation:rule="!self.contains('d') && duration(self) >= duration('5s') && duration(self) <= duration('10m')",message="must be from 5s to 10m"
	// +optional
	Duration Duration `json:"duration,omitempty"`
}
