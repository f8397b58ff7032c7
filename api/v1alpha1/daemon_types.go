package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// TickSpec is the beat of the daemon.
type TickSpec struct {
	// interval between the starts of two ticks. A position is held for a number of ticks, in which
	// it has to earn its fees. So minutes to hours are usual. risk.cooldownTicks and
	// quarantine.clearTicks count ticks too: lower them for long ticks. Default: 1m.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('50ms') && duration(self) <= duration('24h')",message="must be from 50ms to 24h"
	// +optional
	Interval Duration `json:"interval,omitempty"`

	// deadline of one tick, from the question for prices to the ledger. A tick past it is an anomaly.
	// If absent, it is the interval, but at least 1s and at most 5s. With venue.kraken it is 5s, with
	// venue.uniswapV2 30s. With engine.tau.protocol File and runs All it is 30s.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10ms') && duration(self) <= duration('150s')",message="must be from 10ms to 150s: the Lease is at least four times as long, and at most 10m"
	// +optional
	Deadline Duration `json:"deadline,omitempty"`
}

// ReleasePolicy says how a quarantine ends.
//
// +kubebuilder:validation:Enum=Auto;Manual
type ReleasePolicy string

const (
	// ReleaseAuto ends it after quarantine.clearTicks clean ticks.
	ReleaseAuto ReleasePolicy = "Auto"
	// ReleaseManual ends it when a person releases it.
	ReleaseManual ReleasePolicy = "Manual"
)

// QuarantineSpec says how a quarantine ends.
type QuarantineSpec struct {
	// release: Auto or Manual. These are always Manual: ledger damage, an ambiguous order, a
	// drawdown breach, and coins that the account lacks. So are a broken invariant, engines that
	// disagree, and a spec that contradicts its guard. To release one: kubectl tau release NAME. The
	// condition Quarantined has the same command without the plugin. Mend the cause first: if it
	// lasts, a new quarantine begins at once. Default: Auto.
	// +kubebuilder:default=Auto
	// +optional
	Release ReleasePolicy `json:"release,omitempty"`

	// clearTicks: clean ticks in a row that end an Auto quarantine. Default: 10.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ClearTicks int32 `json:"clearTicks,omitempty"`

	// failHoldTicks: for how many ticks after an anomaly the specs are told of it. Default: 2.
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=63
	// +optional
	FailHoldTicks int32 `json:"failHoldTicks,omitempty"`
}

// LedgerSpec keeps the record of every tick.
type LedgerSpec struct {
	// retention: how long records are kept, by the daemon's clock, such as 2160h for 90 days. If
	// absent, all are kept for good.
	// The hashes of deleted records stay, so the ledger still verifies and proves the rest. Deleted
	// records can't be restored: take a backup before. A change does not restart the pod.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1h') && duration(self) <= duration('87600h')",message="must be from 1h to 87600h (ten years)"
	// +optional
	Retention Duration `json:"retention,omitempty"`

	// volume that holds the ledger.
	// +kubebuilder:default={}
	// +optional
	Volume VolumeSpec `json:"volume,omitzero"`
}

// DeletePolicy says what happens to the ledger's volume when the resource is deleted.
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
// +kubebuilder:validation:XValidation:rule="has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",fieldPath=".storageClassName",message="is immutable, also its absence: the volume was made with the old one. For another class, back up the ledger if there is one. Then delete this TauDaemon and its PersistentVolumeClaim NAME-taud, and apply it again"
type VolumeSpec struct {
	// size that is requested. It may grow if the storage class can do that. A smaller size than the
	// volume has changes nothing. Default: 10Gi.
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).isGreaterThan(quantity('0'))",message="must be above 0"
	// +kubebuilder:default="10Gi"
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// storageClassName of the volume. If absent, it is the cluster's default. Immutable.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`

	// accessMode of the volume. Immutable. Default: ReadWriteOncePod.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="is immutable: the volume was made with the old one"
	// +kubebuilder:validation:Enum=ReadWriteOncePod;ReadWriteOnce
	// +kubebuilder:default=ReadWriteOncePod
	// +optional
	AccessMode corev1.PersistentVolumeAccessMode `json:"accessMode,omitempty"`

	// onDelete says whether the volume outlives the resource. A volume that ever held the ledger of a
	// Live agent always does. Default: Retain.
	// +kubebuilder:default=Retain
	// +optional
	OnDelete DeletePolicy `json:"onDelete,omitempty"`
}

// LeaseRiskPolicy says what the daemon does with a position while its Lease is about to be lost.
//
// +kubebuilder:validation:Enum=Exit;Hold
type LeaseRiskPolicy string

const (
	// LeaseRiskExit sells while the Lease still holds.
	LeaseRiskExit LeaseRiskPolicy = "Exit"
	// LeaseRiskHold keeps the position and takes on nothing new.
	LeaseRiskHold LeaseRiskPolicy = "Hold"
)

// LeaseSpec says how the daemon holds its Lease, and so for how long the API server may be away.
type LeaseSpec struct {
	// duration: nothing leaves the daemon once the last renewal is older. If absent, it is four times
	// tick.deadline, but at least 30s. The daemon reports three times in it.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('5s') && duration(self) <= duration('10m')",message="must be from 5s to 10m"
	// +optional
	Duration Duration `json:"duration,omitempty"`

	// onRisk says what happens to a position while the Lease is about to be lost. Default: Exit.
	// +kubebuilder:default=Exit
	// +optional
	OnRisk LeaseRiskPolicy `json:"onRisk,omitempty"`
}
