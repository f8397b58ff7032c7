package desired

import (
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// The container of a user's strategy. It has a small volume at /tmp.
const (
	strategyTemp      = "strategy-tmp"
	strategyTempBytes = 64 << 20
)

// containerOf returns the strategy's container, or nil if the spec has none. The container gets no
// token, no Secret, and only a small volume at /tmp. If it crashes, the kubelet restarts it while
// the daemon keeps running.
func containerOf(s *v1alpha1.StrategySpec) *applycore.ContainerApplyConfiguration {
	if s == nil || s.Container == nil {
		return nil
	}
	c := s.Container
	ac := applycore.Container().
		WithName(StrategyContainerName).
		WithImage(c.Image).
		WithCommand(c.Command...).
		WithArgs(c.Args...).
		WithResources(requirements(c.Resources)).
		WithSecurityContext(restricted()).
		WithVolumeMounts(applycore.VolumeMount().WithName(strategyTemp).WithMountPath("/tmp"))
	for _, v := range c.Env {
		ac.WithEnv(applycore.EnvVar().WithName(v.Name).WithValue(v.Value))
	}
	return ac.WithEnv(applycore.EnvVar().WithName("PORT").WithValue(strconv.Itoa(agentspec.StrategyPort)))
}

func strategyVolumes(s *v1alpha1.StrategySpec) []*applycore.VolumeApplyConfiguration {
	if s == nil || s.Container == nil {
		return nil
	}
	return []*applycore.VolumeApplyConfiguration{applycore.Volume().WithName(strategyTemp).WithEmptyDir(applycore.EmptyDirVolumeSource().
		WithSizeLimit(*resource.NewQuantity(strategyTempBytes, resource.BinarySI)))}
}
