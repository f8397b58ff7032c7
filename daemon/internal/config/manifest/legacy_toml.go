package manifest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/specs"
)

// mission is the original daemon's TOML configuration file. No keys may be added to it.
type mission struct {
	Daemon struct {
		TickPeriodMS         int64 `toml:"tick_period_ms"`
		QuarantineClearTicks int64 `toml:"quarantine_clear_ticks"`
	} `toml:"daemon"`
	Tick struct {
		IntervalMS    int64 `toml:"interval_ms"`
		FailHoldTicks int64 `toml:"fail_hold_ticks"`
	} `toml:"tick"`
	Paths struct {
		TauBin     string `toml:"tau_bin"`
		KernelSpec string `toml:"kernel_spec"`
		// The streams of the Tau binary are in a folder that taud manages, so these two only cause a warning.
		KernelInputs  string `toml:"kernel_inputs"`
		KernelOutputs string `toml:"kernel_outputs"`
		SpecsRoot     string `toml:"specs_root"`
		DataDir       string `toml:"data_dir"`
		LedgerDir     string `toml:"ledger_dir"`
	} `toml:"paths"`
	Oracle struct {
		MaxAgeMS     int64 `toml:"max_age_ms"`
		MinQuorum    int64 `toml:"min_quorum"`
		ToleranceBps int64 `toml:"tolerance_bps"`
	} `toml:"oracle"`
	Economics struct {
		// Amounts are integers that count units of 1/Scale.
		Scale            int64 `toml:"scale"`
		FeeBpsBuy        int64 `toml:"fee_bps_buy"`
		FeeBpsSell       int64 `toml:"fee_bps_sell"`
		SlippageBpsLimit int64 `toml:"slippage_bps_limit"`
		GasUnitCost      int64 `toml:"gas_unit_cost"`
		TradeQty         int64 `toml:"trade_qty"`
	} `toml:"economics"`
	Cooldown struct {
		Enabled bool  `toml:"enabled"`
		Ticks   int64 `toml:"ticks"`
	} `toml:"cooldown"`
	Risk struct {
		MaxPositionTicks int64 `toml:"max_position_ticks"`
		MaxDrawdownBps   int64 `toml:"max_drawdown_bps"`
	} `toml:"risk"`
	// These tables have no effect. They may hold keys, so their values are never printed or recorded.
	Exchanges  map[string]any `toml:"exchanges,omitempty"`
	Thresholds map[string]any `toml:"thresholds,omitempty"`
	Solver     map[string]any `toml:"solver,omitempty"`
	Wallet     map[string]any `toml:"wallet,omitempty"`
}

// unusedTable is a table of the original's file that has no effect, and what a manifest has in its place.
type unusedTable struct{ name, instead string }

// unusedTables returns those of the tables without an effect that the file has.
func (t *mission) unusedTables() (present []unusedTable) {
	for _, table := range []struct {
		values map[string]any
		unusedTable
	}{
		{t.Exchanges, unusedTable{"[exchanges]", "set spec.market, spec.oracle.exchanges and spec.venue.kraken"}},
		{t.Thresholds, unusedTable{"[thresholds]",
			"set minProfit, slippageBpsLimit, the fees, gasUnitCost and burnShareBps in spec.economics"}},
		{t.Solver, unusedTable{"[solver]", "nothing is needed, because taud computes a trade's size exactly"}},
		{t.Wallet, unusedTable{"[wallet]", "set spec.venue.uniswapV2, whose key is in a Secret"}},
	} {
		if table.values != nil {
			present = append(present, table.unusedTable)
		}
	}
	return present
}

// missionDefaults are the values of the keys that a file omits.
const missionDefaults = `
daemon = {tick_period_ms = 1000, quarantine_clear_ticks = 10}
tick = {interval_ms = 1000, fail_hold_ticks = 2}
oracle = {max_age_ms = 1500, min_quorum = 3, tolerance_bps = 50}
economics = {scale = 1_000_000_000, fee_bps_buy = 30, fee_bps_sell = 30, slippage_bps_limit = 10}
cooldown = {enabled = true, ticks = 8}
risk = {max_position_ticks = 12, max_drawdown_bps = 200}
`

// missionKeys has the key of the mission's file that each field is made from.
var missionKeys = map[string]string{
	"spec.tick.deadline":              "daemon.tick_period_ms",
	"spec.quarantine.clearTicks":      "daemon.quarantine_clear_ticks",
	"spec.tick.interval":              "tick.interval_ms",
	"spec.quarantine.failHoldTicks":   "tick.fail_hold_ticks",
	"spec.oracle.maxAge":              "oracle.max_age_ms",
	"spec.oracle.minQuorum":           "oracle.min_quorum",
	"spec.oracle.toleranceBps":        "oracle.tolerance_bps",
	"spec.economics.feeBpsBuy":        "economics.fee_bps_buy",
	"spec.economics.feeBpsSell":       "economics.fee_bps_sell",
	"spec.economics.slippageBpsLimit": "economics.slippage_bps_limit",
	"spec.economics.gasUnitCost":      "economics.gas_unit_cost",
	"spec.economics.tradeQuantity":    "economics.trade_qty",
	"spec.risk.cooldownTicks":         "cooldown.ticks",
	"spec.risk.maxPositionTicks":      "risk.max_position_ticks",
	"spec.risk.maxDrawdownBps":        "risk.max_drawdown_bps",
}

// missionSources is the number of simulated sources. The file names none, and its usual quorum is three.
const missionSources = 3

// tomlOrigin returns the origin of the mission's file. No two of its sections have a key of the same name.
func tomlOrigin(file string, text []byte) agentspec.Origin {
	o := agentspec.Origin{File: file, Lines: map[string]int{}, Keys: missionKeys}
	for path, key := range missionKeys {
		_, name, _ := strings.Cut(key, ".")
		if at := regexp.MustCompile(`(?m)^[^#\n]*\b` + name + `"?\s*=`).FindIndex(text); at != nil {
			o.Lines[path] = 1 + bytes.Count(text[:at[0]], []byte("\n"))
		}
	}
	return o
}

// parseTOML converts the mission's file. Its paths start at dir, and flags override them.
func (f *File) parseTOML(text []byte, dir string) error {
	f.origin = tomlOrigin(f.origin.File, text)
	t, err := decodeTOML(text)
	if err != nil {
		return f.tomlError(err, text)
	}
	return f.convert(t, dir)
}

// withoutUnusedTables returns a valid file in a form that may be copied. If it has tables without an
// effect, that form has only the other values, and no comments.
func withoutUnusedTables(text []byte) []byte {
	t, _ := decodeTOML(text) // The caller reports an invalid file.
	if len(t.unusedTables()) == 0 {
		return text
	}
	t.Exchanges = nil
	t.Thresholds = nil
	t.Solver = nil
	t.Wallet = nil
	text, err := toml.Marshal(t)
	must(err)
	return text
}

// decodeTOML reads the mission's file. After a *toml.StrictMissingError, the known keys are set.
func decodeTOML(text []byte) (*mission, error) {
	var t mission
	must(toml.Unmarshal([]byte(missionDefaults), &t))
	return &t, toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields().Decode(&t)
}

func (f *File) convert(t *mission, dir string) error {
	spec, err := t.spec()
	if err != nil {
		return &agentspec.Error{File: f.origin.File, Message: err.Error()}
	}
	if n := t.Oracle.MinQuorum; n > missionSources {
		var p agentspec.Problems
		p.Add("spec.oracle.minQuorum", "must be at most %d, because this file has that many simulated sources, got %d",
			missionSources, n)
		return p.Err(f.origin)
	}
	f.object = map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       kind,
		"metadata":   map[string]any{"name": "taud"},
		"spec":       spec,
	}
	if t.Paths.KernelInputs != "" || t.Paths.KernelOutputs != "" {
		f.warnings = append(f.warnings,
			"paths.kernel_inputs and paths.kernel_outputs have no effect: taud keeps the kernel's streams itself")
	}
	if tables := t.unusedTables(); len(tables) > 0 {
		var names []string
		for _, table := range tables {
			names = append(names, table.name)
		}
		f.warnings = append(f.warnings, "these tables have no effect, so prices and orders are simulated: "+
			strings.Join(names, ", ")+"; taud init --from names the fields that take their place")
	}
	t.preferBundledSpecs(dir)
	m := &f.Machine
	if m.TauBin == "" {
		m.TauBinKey = "paths.tau_bin"
	}
	for flag, path := range map[*string]string{
		&m.TauBin: t.Paths.TauBin, &m.Kernel: t.Paths.KernelSpec, &m.SpecsDir: t.Paths.SpecsRoot,
		&m.DataDir: t.Paths.DataDir, &m.LedgerDir: t.Paths.LedgerDir,
	} {
		if path != "" && !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		*flag = cmp.Or(*flag, path)
	}
	m.Admitted = false
	f.chooseEngine(spec)
	return nil
}

// tomlDataDir returns paths.data_dir of an invalid file in the folder dir, or "". It decodes each
// line separately, so that a typo elsewhere can't hide a ledger with an open position.
func tomlDataDir(path, dir string) string {
	if !isTOML(path) {
		return ""
	}
	text, _ := readFile(path) // The caller reports that.
	var t mission
	for line := range bytes.Lines(text) {
		_ = toml.Unmarshal(line, &t.Paths)
	}
	if t.Paths.DataDir == "" || filepath.IsAbs(t.Paths.DataDir) {
		return t.Paths.DataDir
	}
	return filepath.Join(dir, t.Paths.DataDir)
}

// chooseEngine runs the kernel on the Tau binary, if that exists, with the embedded engine as a
// cross-check. The binary is too slow to run all nine specs in one tick.
func (f *File) chooseEngine(spec map[string]any) {
	m := &f.Machine
	if m.TauBin == "" {
		return
	}
	if _, err := os.Lstat(m.TauBin); m.TauRoot == "" && errors.Is(err, fs.ErrNotExist) {
		f.warnings = append(f.warnings, fmt.Sprintf(
			"%s: found no Tau binary at %s, so the embedded engine runs the specs",
			cmp.Or(m.TauBinKey, "--tau-bin"), m.TauBin))
		m.TauBin = ""
		return
	}
	// The original's repository has a script at that path, which starts a container.
	if m.TauBinKey != "" && m.TauRoot == "" && isScript(m.TauBin) {
		f.warnings = append(f.warnings, fmt.Sprintf(
			"%s: %s is a script, and not the Tau binary itself, so the embedded engine runs the specs",
			m.TauBinKey, m.TauBin))
		m.TauBin = ""
		return
	}
	// The claim name is a placeholder: the CRD requires a claim or an image, but only a cluster
	// uses it.
	spec["engine"] = map[string]any{
		"type": string(v1alpha1.EngineBoth),
		"tau":  map[string]any{"claimName": "tau", "runs": string(v1alpha1.RunsKernel)},
	}
}

func isScript(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false // Starting the binary reports this.
	}
	defer file.Close()
	var start [2]byte
	_, err = io.ReadFull(file, start[:])
	return err == nil && string(start[:]) == "#!"
}

// preferBundledSpecs selects the bundled specs if the file names the mission's standard spec paths
// and they don't exist. Any other path must exist, so a typo never selects other specs.
func (t *mission) preferBundledSpecs(dir string) {
	const root = "specs"
	isAbsent := func(path string) bool {
		_, err := os.Lstat(filepath.Join(dir, path))
		return errors.Is(err, fs.ErrNotExist)
	}
	kernel := filepath.Clean(t.Paths.KernelSpec)
	if strings.TrimPrefix(kernel, root+"/") == specs.KernelV35 && isAbsent(kernel) {
		t.Paths.KernelSpec = ""
	}
	if filepath.Clean(t.Paths.SpecsRoot) == root && isAbsent(root) {
		t.Paths.SpecsRoot = ""
	}
}

func (f *File) tomlError(err error, text []byte) error {
	var problems agentspec.Problems
	var unknown *toml.StrictMissingError
	var syntax *toml.DecodeError
	switch {
	case errors.As(err, &unknown):
		for _, e := range unknown.Errors {
			line, _ := e.Position()
			problems = append(problems, &agentspec.Error{
				Line: line,
				Path: strings.Join(e.Key(), "."),
				Message: "unknown key: TOML has only the original daemon's keys; " +
					"use a manifest for everything else (taud init --from converts the known keys)",
			})
		}
	case errors.As(err, &syntax):
		line, _ := syntax.Position()
		e := &agentspec.Error{Line: line, Message: tomlMessage(syntax)}
		blameInvisible(e, text)
		problems = append(problems, e)
	default:
		problems.Add("", "%v", err)
	}
	return problems.Err(f.origin)
}

// goType matches the end of the decoder's message for a value of the wrong type.
var goType = regexp.MustCompile(`cannot .*(?:of type|into|in a) (int64|string|bool|struct)( \{.*)?$`)

// tomlMessage returns the decoder's message, with Go's types in the user's words.
func tomlMessage(err error) string {
	found := goType.FindStringSubmatch(err.Error())
	if found == nil {
		return "invalid TOML: " + strings.TrimPrefix(err.Error(), "toml: ")
	}
	return "must be " + map[string]string{
		"int64":  "a whole number",
		"string": "a string",
		"bool":   "true or false",
		"struct": "a table",
	}[found[1]]
}

func (t *mission) spec() (map[string]any, error) {
	e := &t.Economics
	if e.Scale < 1 || strings.TrimRight(fmt.Sprint(e.Scale), "0") != "1" || e.Scale > fixed.Scale {
		return nil, fmt.Errorf("economics.scale: must be a power of ten from 1 to %d, got %d",
			int64(fixed.Scale), e.Scale)
	}
	amount := func(n int64) string {
		return strings.TrimSuffix(strings.TrimRight(big.NewRat(n, e.Scale).FloatString(9), "0"), ".")
	}
	duration := func(ms int64) string {
		if ms < 0 || ms > math.MaxInt32 {
			return fmt.Sprint(ms, "ms") // the CRD rejects it
		}
		return (time.Duration(ms) * time.Millisecond).String()
	}
	cooldown := t.Cooldown.Ticks
	if !t.Cooldown.Enabled {
		cooldown = 0
	}
	type object = map[string]any
	var sources []any
	for i := range missionSources {
		sources = append(sources, object{"name": fmt.Sprint("simulated-", i+1), "simulated": object{}})
	}
	return object{
		"tick":       object{"interval": duration(t.Tick.IntervalMS), "deadline": duration(t.Daemon.TickPeriodMS)},
		"quarantine": object{"clearTicks": t.Daemon.QuarantineClearTicks, "failHoldTicks": t.Tick.FailHoldTicks},
		"oracle": object{
			"maxAge":       duration(t.Oracle.MaxAgeMS),
			"minQuorum":    t.Oracle.MinQuorum,
			"toleranceBps": t.Oracle.ToleranceBps,
			"sources":      sources,
		},
		"economics": object{
			"tradeQuantity": amount(e.TradeQty), "gasUnitCost": amount(e.GasUnitCost),
			"feeBpsBuy": e.FeeBpsBuy, "feeBpsSell": e.FeeBpsSell, "slippageBpsLimit": e.SlippageBpsLimit,
		},
		"risk": object{
			"cooldownTicks":    cooldown,
			"maxPositionTicks": t.Risk.MaxPositionTicks,
			"maxDrawdownBps":   t.Risk.MaxDrawdownBps,
		},
	}, nil
}

// FromTOML returns the mission's file at path as a manifest. Comments below it list its paths, which
// become flags, and the keys that were not converted.
func FromTOML(path string) ([]byte, error) {
	text, err := readFile(path)
	if err != nil {
		return nil, err
	}
	f := &File{origin: tomlOrigin(path, text)}
	var out []byte
	t, err := decodeTOML(text)
	if unknown, ok := errors.AsType[*toml.StrictMissingError](err); ok {
		for _, e := range unknown.Errors {
			out = fmt.Appendf(out, "# Not converted: the unknown key %q\n", strings.Join(e.Key(), "."))
		}
	} else if err != nil {
		return nil, f.tomlError(err, text)
	}
	if err := f.convert(t, filepath.Dir(path)); err != nil {
		return nil, err
	}
	m := f.Machine
	f.Machine = m.WithDefaults(filepath.Dir(path))
	if _, err := f.Config(); err != nil {
		return nil, err
	}
	for _, flag := range [][2]string{
		{"kernel", m.Kernel}, {"specs-dir", m.SpecsDir}, {"data-dir", m.DataDir}, {"tau-bin", m.TauBin},
	} {
		if flag[1] != "" {
			value := strings.ReplaceAll(suggest.Quote(flag[1]), "\n", "\n# ")
			out = fmt.Appendf(out, "# On a host, run taud with --%s %s\n", flag[0], value)
		}
	}
	if m.TauBin != "" {
		out = append(out, "# spec.engine.tau.claimName is a placeholder. For a cluster, name a claim that has "+
			"the Tau binary, or an image\n"...)
	}
	if m.LedgerDir != "" {
		out = fmt.Appendf(out, "# To continue the ledger %q, move it to taud/paper/ledger in the data folder\n",
			m.LedgerDir)
	}
	for _, warning := range f.warnings {
		out = fmt.Appendf(out, "# %s\n", strings.ReplaceAll(warning, "\n", " "))
	}
	for _, table := range t.unusedTables() {
		out = fmt.Appendf(out, "# In place of %s, %s\n", table.name, table.instead)
	}
	manifest, err := yaml.Marshal(f.object)
	return append(manifest, out...), err
}
