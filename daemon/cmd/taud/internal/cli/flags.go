package cli

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/sys/usage"
)

// DefaultManifest is the file that taud init writes, and that --config names by default.
const DefaultManifest = "agent.yaml"

// AgentFlags name an agent's manifest, and hold the settings of this machine.
type AgentFlags struct {
	state.Selector
	// Warnings name the variables that look like those of a flag, but have no effect.
	Warnings []string
}

// flagGroup declares some of the flags.
type flagGroup func(*AgentFlags, *pflag.FlagSet)

// locationFlags locate an agent that may be running.
func locationFlags(a *AgentFlags, f *pflag.FlagSet) {
	m := &a.Machine
	f.StringVarP(&a.File, "config", "c", DefaultManifest, "the TauDaemon manifest")
	f.StringVar(&m.DataDir, "data-dir", "",
		"the folder with each agent's state; if you set it, pass it to the other commands too "+
			"(default: data, next to the manifest)")
	f.StringVar(&m.Listen, "listen", "",
		"where taud run serves the dashboard and the metrics (default: a port of 127.0.0.1, from 8080 on)")
	f.BoolVar(&m.Admitted, "admitted", false,
		"the API server has defaulted and validated the manifest; set by the operator")
	_ = f.MarkHidden("admitted")
}

// SelectionFlags name one agent.
func SelectionFlags(a *AgentFlags, f *pflag.FlagSet) {
	f.StringVar(&a.Agent, "agent", "", "only this agent: its name, its market, or NAME/MODE-MARKET")
}

// InputFlags name the files that both a backtest and a run read.
func InputFlags(a *AgentFlags, f *pflag.FlagSet) {
	m := &a.Machine
	f.StringVar(&m.SecretsDir, "secrets-dir", "",
		"the folder of your keys, with a subfolder for each secretRef in the manifest "+
			"(default: secrets, next to the manifest)")
	f.StringVar(&m.SpecsDir, "specs-dir", "",
		"a folder with your own kernel.tau, supporting specs or rule files (default: the bundled specs)")
	f.StringVar(&m.Kernel, "kernel", "", "the file of your own kernel, instead of kernel.tau in --specs-dir")
	f.BoolVar(&m.UnconfinedStrategy, "unconfined-strategy", false,
		"run spec.strategy.program without its sandbox: it can read keys and give commands")
	f.Int64Var(&m.SegmentBytes, "segment-bytes", config.DefaultSegmentBytes,
		"the size at which a ledger segment is sealed")
	_ = f.MarkHidden("segment-bytes")
}

// DaemonFlags matter only to a daemon that trades.
func DaemonFlags(a *AgentFlags, f *pflag.FlagSet) {
	m := &a.Machine
	f.StringVar(&m.LogLevel, "log-level", "", "debug, info, warn or error (default: spec.logLevel)")
	f.StringVar(&m.NewBudget, "new-budget", "",
		"start this new Live agent, such as btc/live-BTC-USD, with unused loss limits, although another agent has "+
			"lost money with the same API key")
	f.StringSliceVar(&m.AcceptLimits, "accept-limits", nil,
		"apply these new limits of a Live agent although they look like percentages, such as "+
			"stopLossBps=30,maxDrawdownBps=50")
	f.BoolVar(&m.AllowNetwork, "allow-network", false,
		"before Linux 6.7: let the strategy's program use the network, and with it this machine's cloud role")
	f.BoolVar(&m.FreezeAtLimit, "freeze-at-limit", false,
		"stop playing recorded prices once the daily loss limit has blocked a buy, as make try does")
	f.StringVar(&m.InboxListen, "inbox-listen", "",
		"where to listen for webhooks and AI clients (default: a port of 127.0.0.1, from 8081 on)")
	f.StringVar(&m.TauBin, "tau-bin", "", "the Tau binary (default: spec.engine.tau.path)")
	f.StringVar(&m.TauRoot, "tau-root", "", "an unpacked image that holds the Tau binary with its loader and libraries")
	f.DurationVar(&m.TauStartDeadline, "tau-start-deadline", config.DefaultTauStartDeadline,
		"how long the Tau binary may take to start")
}

// AddTo gives a command the location flags and more. Each flag can also be set by its variable,
// such as TAUD_DATA_DIR for --data-dir; the command line wins.
func (a *AgentFlags) AddTo(c *cobra.Command, more ...flagGroup) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, add := range append(more, locationFlags) {
		add(a, flags)
	}
	variable := func(f *pflag.Flag) string {
		return variablePrefix + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
	}
	var variables []string
	flags.VisitAll(func(f *pflag.Flag) {
		f.Usage += " [$" + variable(f) + "]"
		variables = append(variables, variable(f))
	})
	c.Flags().AddFlagSet(flags)
	c.PreRunE = func(*cobra.Command, []string) (err error) {
		a.Warnings = misspeltVariables(os.Environ(), variables)
		for _, warning := range a.Warnings {
			fmt.Fprintln(c.ErrOrStderr(), "warning:", warning)
		}
		flags.VisitAll(func(f *pflag.Flag) {
			if value := os.Getenv(variable(f)); value != "" && !f.Changed && f.Value.Set(value) != nil {
				err = fmt.Errorf("%s: expected %s, as for --%s", variable(f), usage.Expected(f), f.Name)
			}
		})
		a.FileGiven = flags.Changed("config") || a.File != DefaultManifest
		if a.Machine.Admitted { // these have no flags, because only a pod needs them
			a.Machine.LedgerDir = os.Getenv(agentspec.EnvLedgerDir)
			a.Machine.StrategyAddress = os.Getenv(agentspec.EnvStrategyAddress)
			a.Machine.MemoryLimit, _ = strconv.ParseInt(os.Getenv(agentspec.EnvMemoryLimit), 10, 64) // 0 if it is unset
		}
		return err
	}
}

// SpecPaths returns where taud run would look for specs: the flags come first, then their variables, and then
// the paths of a TOML file.
func (a *AgentFlags) SpecPaths() (_ *config.Paths, err error) {
	m := a.Machine
	m.SpecsDir = cmp.Or(m.SpecsDir, os.Getenv("TAUD_SPECS_DIR"))
	m.Kernel = cmp.Or(m.Kernel, os.Getenv("TAUD_KERNEL"))
	if a.FileGiven {
		m, _, err = manifest.Locate(a.File, m)
	}
	return &config.Paths{SpecsRoot: m.SpecsDir, KernelSpec: m.Kernel}, err
}

// Portfolio reads the manifest's agents, or the one that --agent names.
func (a *AgentFlags) Portfolio() (*manifest.Portfolio, error) {
	return a.Manifests.Select(a.File, a.Machine, a.Agent)
}

// Load reads and validates the manifest, for a command that takes one agent.
func (a *AgentFlags) Load() (*config.Config, error) {
	named, err := a.Portfolio()
	if err != nil {
		return nil, err
	}
	f, err := named.Only()
	if err != nil {
		return nil, err
	}
	return f.Config()
}
