package desired

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// Where the Tau binary is mounted in the pod, and where its processes keep their pipes and files.
// taud creates the folders for those in TMPDIR.
const (
	binaryDir    = "/opt/tau"
	binaryVolume = "tau"
	runDir       = "/run/taud"
	runVolume    = "run"
	runDirAtMost = 64 << 20
)

// Memory for the binary's processes, in bytes. On Tau 0.7.0-alpha the kernel's process used 71 to
// 110 MB, the largest one 241 MB, and all nine together about 920 MB (docs/trust/tau-binary.md). The request
// covers all of that, so a node under memory pressure does not evict this pod first. The limits add
// room for each process to grow by 24 MiB, and for one successor: see
// daemon/internal/loop/engine/tau_process_recycling.go.
// The binary's peak usage was not measured, so pod.resources may have to be higher.
const (
	processMemory     = 112 << 20
	onlyProcessAtMost = 288 << 20
	eachOfNineAtMost  = 160 << 20
	allSpecs          = int64(contract.Supporting) + 1 // and the kernel
)

// binaryCPU is the CPU request of a container that runs the binary. Next to a busy pod, the kernel
// spec missed every tick with 20m, and none with 500m (docs/trust/tau-binary.md).
const binaryCPU = "500m"

// binaryMemory returns the memory request and limit of the binary's processes, in bytes, or 0
// without a binary.
func binaryMemory(t *v1alpha1.TauBinarySpec) (request, limit int64) {
	switch {
	case t == nil:
		return 0, 0
	case t.Runs == v1alpha1.RunsKernel:
		return processMemory, onlyProcessAtMost
	}
	return allSpecs * processMemory, allSpecs * eachOfNineAtMost
}

// binaryVolumes returns the volume with the binary, from its image or claim, and the folder for its
// pipes and files. That folder is in memory, because a tick must not wait for a disk.
func binaryVolumes(t *v1alpha1.TauBinarySpec) []*applycore.VolumeApplyConfiguration {
	binary := applycore.Volume().WithName(binaryVolume)
	if t.Image != "" {
		binary.WithImage(applycore.ImageVolumeSource().WithReference(t.Image).WithPullPolicy(corev1.PullIfNotPresent))
	} else {
		binary.WithPersistentVolumeClaim(applycore.PersistentVolumeClaimVolumeSource().WithClaimName(t.ClaimName).
			WithReadOnly(true))
	}
	return []*applycore.VolumeApplyConfiguration{
		binary,
		applycore.Volume().WithName(runVolume).WithEmptyDir(applycore.EmptyDirVolumeSource().
			WithMedium(corev1.StorageMediumMemory).
			WithSizeLimit(*resource.NewQuantity(runDirAtMost, resource.BinarySI))),
	}
}

func mountBinary(c *applycore.ContainerApplyConfiguration) {
	limit := applycore.EnvVarSource().WithResourceFieldRef(
		applycore.ResourceFieldSelector().WithResource("limits.memory").WithDivisor(resource.MustParse("1")))
	c.WithEnv(
		applycore.EnvVar().WithName("TMPDIR").WithValue(runDir),
		applycore.EnvVar().WithName(agentspec.EnvMemoryLimit).WithValueFrom(limit)).
		WithVolumeMounts(
			applycore.VolumeMount().WithName(binaryVolume).WithMountPath(binaryDir).WithReadOnly(true),
			applycore.VolumeMount().WithName(runVolume).WithMountPath(runDir))
}
