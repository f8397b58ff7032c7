package engine

import "fmt"

// These are the lowest memory limits of a pod in which the Tau binary is started, in bytes. With
// Tau 0.7.0-alpha, a pod peaks at 107 MiB for the kernel, and at 725 MiB for all nine specs.
const (
	leastKernelMemory = 128 << 20
	leastAllMemory    = 768 << 20
)

// checkMemory returns an error if the pod's memory limit is too low for the binary. Trying it anyway would
// endanger the position, because Kubernetes ends a container that exceeds its limit, with the daemon in it.
func (b *binary) checkMemory() error {
	least := int64(leastAllMemory)
	if b.settings.KernelOnly {
		least = leastKernelMemory
	}
	if limit := b.settings.MemoryLimit; limit > 0 && limit < least {
		return fmt.Errorf("the binary needs at least %dMi of memory, but the pod has only %dMi; "+
			"raise spec.pod.resources.limits.memory, or remove it to get the default", least>>20, limit>>20)
	}
	return nil
}
