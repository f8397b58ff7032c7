package desired

import (
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/credential"
)

// The container of a user's strategy. It listens on localhost at strategyPort, which it gets in the
// variable PORT.
const (
	strategyPort      = 8082
	strategyTemp      = "strategy-tmp"
	strategyTempBytes = 64 << 20
)

// setStrategy sets the strategy in taud.toml. Without one the built-in signal has its defaults.
func setStrategy(f *config.File, s *v1alpha1.StrategySpec, a *amounts) {
	if s == nil {
		return
	}
	f.Strategy.Every, f.Strategy.TimeoutMS = int64(s.Every), milliseconds(s.Timeout)
	f.Strategy.History, f.Strategy.SilentTicks = int64(s.History), int64(s.SilentTicks)
	switch {
	case s.Signal != nil:
		f.Signal.BandWindow = int64(s.Signal.BandWindow)
		f.Signal.VolumeWindow = int64(s.Signal.VolumeWindow)
		orDefault(&f.Signal.BandBps, s.Signal.BandBps)
		orDefault(&f.Signal.TargetBps, s.Signal.TargetBps)
		orDefault(&f.Signal.TrendWindow, s.Signal.TrendWindow)
		a.set(&f.Signal.MinVolume, "strategy.signal.minVolume", s.Signal.MinVolume)
	case s.HTTP != nil:
		f.Strategy.HTTP = s.HTTP.URL
		if s.HTTP.SecretRef != nil {
			f.Strategy.HTTPTokenFile = secretDir(s.HTTP.SecretRef) + "/" + credential.Token
		}
	case s.Container != nil:
		f.Strategy.HTTP = fmt.Sprintf("http://127.0.0.1:%d", strategyPort)
	case s.Inbox != nil:
		f.Strategy.Inbox = &config.InboxTable{Listen: fmt.Sprintf(":%d", inboxPort),
			TokenFile: secretDir(&s.Inbox.SecretRef) + "/" + credential.Token}
	}
}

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
	return ac.WithEnv(applycore.EnvVar().WithName("PORT").WithValue(strconv.Itoa(strategyPort)))
}

func strategyVolumes(s *v1alpha1.StrategySpec) []*applycore.VolumeApplyConfiguration {
	if s == nil || s.Container == nil {
		return nil
	}
	return []*applycore.VolumeApplyConfiguration{applycore.Volume().WithName(strategyTemp).WithEmptyDir(applycore.EmptyDirVolumeSource().
		WithSizeLimit(*resource.NewQuantity(strategyTempBytes, resource.BinarySI)))}
}
