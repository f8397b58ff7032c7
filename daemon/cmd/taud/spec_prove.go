package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/prove"
	"github.com/taudaemon/taudaemon/specs"
)

// timedReport is the report with the time that it took.
type timedReport struct {
	*prove.Report
	// Seconds is the time that passed. CPUSeconds is the processor time over all cores.
	Seconds    float64 `json:"seconds"`
	CPUSeconds float64 `json:"cpu_seconds"`
}

func specProveCommand() *cobra.Command {
	var (
		kernel, file string
		asJSON       bool
		exact        bool
		set          prove.Limits
	)
	c := &cobra.Command{
		Use: "prove SPECS_DIR",
		Short: "Prove the safety and liveness properties of a set of specs, over every " +
			"reachable state", Args: noProgram(cobra.ExactArgs(1)),
		Long: "Explore every state that the nine specs can reach together with the daemon's own decision code, for any venue\n" +
			"response, any strategy proposal, any input, and a crash after any record.\n" +
			"Each discipline is proven, or refuted with the shortest counterexample. The limits come from --config, or are the " +
			"defaults.\n\nExit code 0: every discipline holds, and the kernel can trade.\n" +
			"Exit code 1: a discipline is refuted, or the kernel can never buy (vacuous).\n" +
			"Exit code 2: the result is inconclusive.",
		RunE: func(c *cobra.Command, args []string) error {
			nine, err := specsIn(args[0], kernel)
			if err != nil {
				return err
			}
			limits, err := limitsOf(file, config.Machine{SpecsDir: args[0]})
			if err != nil {
				return err
			}
			for name, value := range map[string][2]*uint64{
				"fail-hold-ticks": {&limits.FailHoldTicks, &set.FailHoldTicks}, "clear-ticks": {&limits.ClearTicks, &set.ClearTicks},
				"cooldown-ticks":     {&limits.CooldownTicks, &set.CooldownTicks},
				"max-position-ticks": {&limits.MaxPositionTicks, &set.MaxPositionTicks},
			} {
				if c.Flags().Changed(name) {
					*value[0] = *value[1]
				}
			}
			debug.SetGCPercent(400) // a proof keeps most of what it makes
			begun, used := time.Now(), cpuTime()
			report, err := prove.Prove(c.Context(), nine, limits, prove.Options{Audit: prove.DefaultAudit, Causes: prove.DefaultCauses, Exact: exact})
			if err != nil {
				return err
			}
			p := timedReport{report, time.Since(begun).Seconds(), (cpuTime() - used).Seconds()}
			if err := printProof(c.OutOrStdout(), p, asJSON); err != nil {
				return err
			}
			var wrong []string
			if refuted := report.Refuted(); len(refuted) > 0 {
				wrong = append(wrong, "refuted: "+strings.Join(refuted, ", "))
			}
			if report.Vacuous != "" {
				wrong = append(wrong, "vacuous: "+report.Vacuous+", so the proof shows nothing about trading")
			}
			if len(wrong) > 0 {
				return wrongError{errors.New(strings.Join(wrong, "; "))}
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&kernel, "kernel", "", "the kernel's file; by default kernel/v35_integrated.tau in SPECS_DIR")
	f.StringVarP(&file, "config", "c", "", "take the limits from this manifest")
	f.Uint64Var(&set.FailHoldTicks, "fail-hold-ticks", 0, "overrides spec.quarantine.failHoldTicks")
	f.Uint64Var(&set.ClearTicks, "clear-ticks", 0, "overrides spec.quarantine.clearTicks")
	f.Uint64Var(&set.CooldownTicks, "cooldown-ticks", 0, "overrides spec.risk.cooldownTicks; 0 for none")
	f.Uint64Var(&set.MaxPositionTicks, "max-position-ticks", 0, "overrides spec.risk.maxPositionTicks")
	f.BoolVar(&exact, "exact", false, "explore the exact limits instead of scaled-down ones")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	return c
}

// cpuTime returns the processor time of this process over all cores, or 0 if it is unknown.
func cpuTime() time.Duration {
	var u unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// limitsOf returns the limits of the manifest in file, or the defaults if file is empty.
func limitsOf(file string, m config.Machine) (prove.Limits, error) {
	if file == "" {
		limits := prove.LimitsOf(manifest.Defaults().Params)
		limits.HoldIsProgress = true // it matters only to the long-hold kernel, which serves a user's strategy
		return limits, nil
	}
	c, err := manifest.Load(file, m)
	if err != nil {
		return prove.Limits{}, err
	}
	return prove.LimitsOf(c.Params), nil
}

// specsIn reads the nine specs in a folder. The kernel may be another file.
func specsIn(dir, kernel string) (set [prove.SpecCount]core.Spec, err error) {
	if kernel == "" {
		kernel = filepath.Join(dir, specs.KernelV35)
	}
	return engine.ReadTexts(func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(dir, name)) }, os.ReadFile, kernel)
}

func printProof(w io.Writer, p timedReport, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		return e.Encode(p)
	}
	o := &printer{w: w}
	l := p.Limits
	release := "auto"
	if l.ManualRelease {
		release = "manual"
	}
	o.line("kernel    %s %s", p.Kernel, p.Digests[len(p.Digests)-1])
	o.line("limits    fail hold %d, clear %d, cooldown %d, position %d ticks; release %s",
		l.FailHoldTicks, l.ClearTicks, l.CooldownTicks, l.MaxPositionTicks, release)
	o.line("explored  %d states, %d transitions in %.1f s (%.1f s of CPU); the coordinator ran %d ticks, %d of them to audit",
		p.States, p.Transitions, p.Seconds, p.CPUSeconds, p.Ticks, p.Audited)
	o.line("combined  up to %d of %d causes, in %d ticks and steps", p.Controls.Depth, p.Controls.Causes, p.Controls.Ticks)
	o.line("reached   %s", cmp.Or(strings.Join(p.Reached, ", "), "nothing"))
	o.line("never     %s\n", cmp.Or(strings.Join(p.Never, ", "), "nothing"))
	for i := range p.Verdicts {
		v := &p.Verdicts[i]
		if v.Proven {
			result, bound := "proven", ""
			switch {
			case v.Vacuous:
				result = "vacuous"
			case v.Discipline == prove.Controls.String():
				result = "checked"
			}
			if v.Bound > 0 {
				bound = fmt.Sprintf(" (found: %d ticks at most)", v.Bound)
			}
			o.line("%-9s %-21s %s%s", result, v.Discipline, v.Statement, bound)
			continue
		}
		printCounterexample(o, v)
	}
	o.line("\nThe check of limits and gates leaves out:")
	for _, gap := range p.Gaps {
		o.line("  %s (%s)", gap.Kind, strings.Join(gap.Names, ", "))
	}
	return o.err
}

func printCounterexample(o *printer, v *prove.Verdict) {
	o.line("REFUTED   %-21s %s\n          %s; the shortest trace:", v.Discipline, v.Statement, v.Why)
	for n, s := range v.Trace.Steps {
		mark := " "
		if v.Trace.Loop > 0 && n >= v.Trace.Loop {
			mark = "|" // these steps repeat for ever
		}
		o.line("          %s%3d  %s", mark, n+1, s.Text)
	}
}
