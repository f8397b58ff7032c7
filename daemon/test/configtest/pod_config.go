package configtest

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Config is the daemon's configuration, for tests outside the daemon.
type Config = config.Config

// The values of a Config that those tests expect.
const (
	EngineEmbedded = config.EngineEmbedded
	EngineTau      = config.EngineTau
	EngineBoth     = config.EngineBoth
	ModePaper      = config.ModePaper
)

// OfPod returns the configuration that a daemon derives from its pod's manifest and environment.
func OfPod(t testing.TB, manifest string, getenv func(name string) string) *Config {
	t.Helper()
	type strict v1alpha1.TauDaemon // without the UnmarshalJSON method, which tolerates mistakes
	td := &v1alpha1.TauDaemon{}
	if err := yaml.UnmarshalStrict([]byte(manifest), (*strict)(td)); err != nil {
		t.Fatal(err)
	}
	m := config.Machine{
		Admitted:        getenv("TAUD_ADMITTED") == "true",
		TauRoot:         getenv("TAUD_TAU_ROOT"),
		StrategyAddress: getenv("TAUD_STRATEGY_ADDRESS"),
	}
	c, err := config.New(td, m.WithDefaults("/"), agentspec.Origin{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// SameDigest reports whether the daemon takes two resources for the same configuration.
func SameDigest(a, b *v1alpha1.TauDaemon) bool { return config.Digest(a) == config.Digest(b) }
