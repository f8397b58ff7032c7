package config

import (
	"fmt"
	"path/filepath"
	"strconv"
	"time"
)

// ShortestTick returns the shortest interval and deadline at which the Tau binary gives verdicts.
// Each is about twice the slowest measurement in docs/engines.md. A CEL rule of the TauDaemon
// resource has the same values.
func ShortestTick(fileProtocol, kernelOnly bool) time.Duration {
	switch {
	case fileProtocol && kernelOnly:
		return 5 * time.Second
	case fileProtocol:
		return 30 * time.Second
	case kernelOnly:
		return 200 * time.Millisecond
	}
	return time.Second
}

// SpecsTime returns how much of a tick's deadline is reserved for the specs. That is an eighth, or
// as much as the Tau binary was measured to need.
func (c *Config) SpecsTime() time.Duration {
	share := c.Tick.Deadline / 8
	if e := &c.Engine; e.Type == EngineTau || e.Type == EngineBoth {
		return max(share, ShortestTick(e.FileProtocol, e.KernelOnly)*55/100)
	}
	return share
}

// fields returns the names under which the user set the binary and its root.
func (t *EngineTable) fields() (binary, root string) {
	if t.RootField == "" {
		return "paths.tau_bin", "paths.tau_root"
	}
	return "spec.engine.tau.path", "spec.engine.tau." + t.RootField
}

// checkBinary checks the keys that the Tau binary depends on.
func (r *reader) checkBinary(f *File) {
	if !r.good("engine.type", "engine.protocol", "engine.specs", "paths.tau_bin", "paths.tau_root") {
		return
	}
	kind := EngineType(f.Engine.Type)
	if kind == EngineAuto && f.Paths.TauRoot != "" {
		r.problem("engine.type", "tau, both or embedded", "auto", "auto does not look into paths.tau_root")
	}
	if kind != EngineTau && kind != EngineBoth {
		return
	}
	if f.Paths.TauBin == "" {
		r.problem("paths.tau_bin", "the path of the Tau binary", "none", "engine.type is "+f.Engine.Type)
	} else if f.Paths.TauRoot != "" && !filepath.IsAbs(f.Paths.TauBin) {
		r.problem("paths.tau_bin", "an absolute path inside paths.tau_root", show(f.Paths.TauBin), "")
	}
	shortest := ShortestTick(f.Engine.Protocol == "file", f.Engine.Specs == "kernel").Milliseconds()
	check := func(key string, found int64) {
		if r.good(key) && found < shortest {
			r.problem(key, fmt.Sprintf("at least %d", shortest), strconv.FormatInt(found, 10),
				fmt.Sprintf("the Tau binary needs it with engine.protocol %s and engine.specs %s", f.Engine.Protocol, f.Engine.Specs))
		}
	}
	check("daemon.tick_period_ms", f.Daemon.TickPeriodMS)
	check("tick.interval_ms", f.Tick.IntervalMS)
}
