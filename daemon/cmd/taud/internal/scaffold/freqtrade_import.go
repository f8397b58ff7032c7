package scaffold

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/check"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/freqtrade"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy/python"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

const freqtradePatch = `patches:
- target: {kind: TauDaemon}
  # The image has its own Python. In freqtrade's image, the packages belong to another user.
  patch: |
    - {op: replace, path: /spec/strategy/program/command/0, value: python3}
    - {op: add, path: /spec/strategy/program/env/-, value: {name: PYTHONUSERBASE, value: /home/ftuser/.local}}
`

// describeTimeout bounds the import of freqtrade and the trial of the class.
const describeTimeout = 2 * time.Minute

// strategyFile matches the name of a module or a parameter file that a ConfigMap can hold.
var strategyFile = regexp.MustCompile(`^\w[\w.-]*\.(py|json)$`)

// freqtradeFlags are the flags of taud init --freqtrade.
type freqtradeFlags struct {
	freqtrade.Options
	path, class  string
	allowNetwork bool
}

func (f *freqtradeFlags) register(c *cobra.Command) {
	c.Flags().StringVar(&f.path, "freqtrade", "", "write an agent for the freqtrade strategy in this file")
	c.Flags().StringVar(&f.class, "class", "", "with --freqtrade: the class, if the file has several")
	c.Flags().StringVar(&f.Python, "python", "python3",
		"with --freqtrade: the Python that has freqtrade, such as .venv/bin/python")
	f.Market = "BTC/USDT" // unless --markets names others
	c.Flags().IntVar(&f.FeeBps, "fee-bps", 0,
		"with --freqtrade: the fee of a buy and of a sell, in basis points (default: the venue's taker fee)")
	c.Flags().BoolVar(&f.allowNetwork, "allow-network", false,
		"with --freqtrade: let the strategy use the network while it is loaded")
}

// checkUnused returns an error if a flag is set that needs --freqtrade.
func (*freqtradeFlags) checkUnused(c *cobra.Command) error {
	for _, name := range []string{"freqtrade", "class", "python", "fee-bps", "allow-network"} {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s: expected --freqtrade with the strategy's file, found none", name)
		}
	}
	return nil
}

// write writes the agent into dir, or nothing if the strategy is refused.
func (f *freqtradeFlags) write(c *cobra.Command, dir string, portfolio *portfolioFlags) error {
	venue, err := portfolio.venueFor(f.Market)
	if err != nil {
		return err
	}
	if c.Flags().Changed("fee-bps") {
		venue.feeBps = f.FeeBps
	}
	f.FeeBps = venue.feeBps
	scratch, err := os.MkdirTemp("", "taud-init-")
	if err != nil {
		return err
	}
	defer interrupt.Remove(scratch)()
	defer func() { _ = os.RemoveAll(scratch) }()
	if err := f.locate(c.Context(), scratch); err != nil {
		return err
	}
	class, err := f.describe(c.Context(), scratch, portfolio.markets, c.ErrOrStderr())
	if err != nil {
		return fmt.Errorf("%s could not be loaded: %w", f.File, err)
	}
	if parameters := strings.TrimSuffix(f.File, ".py") + ".json"; slices.Contains(class.Files, parameters) {
		f.Parameters = parameters
	}
	agent, err := freqtrade.Translate(class, f.Options)
	if err != nil {
		return err
	}
	if len(agent.Refused) > 0 {
		return fmt.Errorf("%s is refused, and nothing was written:\n  %s", f.File, strings.Join(agent.Refused, "\n  "))
	}
	text, firstAgent, err := portfolio.resourceOf(venue.setIn(agent.Manifest))
	if err != nil {
		return err
	}
	cfg, err := checkManifest(scratch, text)
	if err != nil {
		return fmt.Errorf("%s is refused, because its settings give an invalid manifest:\n%w", f.File, err)
	}
	files, err := f.copies(class.Files, dir)
	if err != nil {
		return err
	}
	adapter, names, err := adapterFiles()
	if err != nil {
		return err
	}
	kustomization := kustomizationOf(firstAgent, append(names, class.Files...)...) + freqtradePatch
	if err := writeAgent(dir, text, kustomization, append(files, adapter...)...); err != nil {
		return err
	}
	out := c.OutOrStdout()
	fmt.Fprintf(out, "wrote %s for the class %s, with %s, the adapter and a kustomization\n",
		filepath.Join(dir, cli.DefaultManifest), class.Name, strings.Join(class.Files, ", "))
	for _, note := range agent.Notes {
		fmt.Fprintln(out, "note:", note)
	}
	full, known := check.FullWorthAtAnyPrice(&cfg.Params)
	size := check.LargestBuy(cfg, full, known)
	fmt.Fprintln(out, "largest buy:", strings.Join(size, "\n  "))
	// Suggest taud download, which prints the backtest's flags if there are several markets or
	// series.
	return printNextStep(out, filepath.Join(dir, cli.DefaultManifest), "download")
}

// adapterFiles returns the adapter's modules and their names.
func adapterFiles() (files []newFile, names []string, _ error) {
	names, err := fs.Glob(python.Freqtrade, "*.py")
	if err != nil {
		return nil, nil, err
	}
	for _, name := range names {
		text, err := python.Freqtrade.ReadFile(name)
		if err != nil {
			return nil, nil, err
		}
		files = append(files, newFile{name, text})
	}
	return files, names, nil
}

// locate finds the strategy, Python and freqtrade. It runs none of the strategy's code.
func (f *freqtradeFlags) locate(ctx context.Context, scratch string) error {
	info, err := os.Lstat(f.path)
	if err != nil {
		return fmt.Errorf("--freqtrade: %w", err)
	}
	if filepath.Ext(f.path) != ".py" {
		return fmt.Errorf("--freqtrade: expected a strategy's .py file, found %s", f.path)
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("--freqtrade: expected a regular file, found a link or a folder at %s; name the file itself",
			f.path)
	}
	// The strategy's folder is the one that the file is really in.
	f.path, err = filepath.EvalSymlinks(f.path)
	if err != nil {
		return fmt.Errorf("--freqtrade: %w", err)
	}
	f.path, err = filepath.Abs(f.path)
	if err != nil {
		return err
	}
	f.File = filepath.Base(f.path)
	if strings.Contains(f.Python, "/") { // links stay, because a venv's Python is one
		f.Python, err = filepath.Abs(f.Python)
		if err != nil {
			return err
		}
	}
	// freqtrade's setup script installs the package in its checkout. Find that folder, so that the
	// sandbox can allow it.
	const find = `import importlib.util as u; s = u.find_spec("freqtrade"); print(s and s.origin or "", end="")`
	cmd := exec.CommandContext(ctx, f.Python, "-c", find)
	cmd.Dir = scratch
	origin, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("--python: expected a Python that has freqtrade, found %s: %w", f.Python, err)
	}
	if len(origin) > 0 && !strings.Contains(string(origin), "-packages/") {
		f.Package, err = filepath.EvalSymlinks(filepath.Dir(string(origin))) // the sandbox follows no link
	}
	return err
}

// describe loads and tries the class in the sandbox that it will have in a backtest.
func (f *freqtradeFlags) describe(
	ctx context.Context, scratch string, markets []string, stderr io.Writer,
) (*freqtrade.Class, error) {
	scratch, err := filepath.EvalSymlinks(scratch) // the sandbox follows no link
	if err != nil {
		return nil, err
	}
	adapter := filepath.Join(scratch, freqtrade.Adapter)
	folder := filepath.Dir(f.path)
	if err := os.CopyFS(scratch, python.Freqtrade); err != nil {
		return nil, err
	}
	env := []string{
		"PAIR=" + f.Market,
		"PAIRS=" + strings.Join(markets, " "),
		"PARAMETERS=" + strings.TrimSuffix(f.File, ".py") + ".json",
	}
	if f.Package != "" {
		env = append(env, "FREQTRADE="+f.Package)
	}
	program := strategy.Program{
		Command: []string{f.Python, adapter, "--describe", f.path, f.class}, Dir: folder, Env: env,
		Timeout: describeTimeout, Log: logr.Discard(), Stderr: stderr, Network: f.allowNetwork,
		// Marking any path in the folder as private makes only its modules readable. That also
		// hides freqtrade's config.json, which has the exchange's keys.
		Private: []string{filepath.Join(folder, "secrets")},
	}
	for _, warning := range program.Warnings(sandbox.Check()) {
		fmt.Fprintln(stderr, "warning:", warning)
	}
	line, err := strategy.FirstLine(ctx, program)
	if err != nil {
		return nil, err
	}
	class := &freqtrade.Class{}
	err = json.Unmarshal(line, class)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return nil, fmt.Errorf("the class's %s must have the type that freqtrade documents, got a %s",
			strings.TrimPrefix(wrong.Field, "settings."), wrong.Value)
	}
	return class, err
}

// checkManifest validates a manifest before it is written, and returns its first agent.
func checkManifest(scratch string, text []byte) (*config.Config, error) {
	path := filepath.Join(scratch, cli.DefaultManifest)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		return nil, err
	}
	portfolio, err := manifest.ReadPortfolio(path, config.Machine{})
	var all []*config.Config
	if err == nil {
		all, err = portfolio.Configs()
	}
	if err != nil {
		return nil, errors.New(strings.ReplaceAll(err.Error(), path, cli.DefaultManifest))
	}
	return all[0], nil
}

// copies reads the strategy's files, unless they are in dir already. The names come from untrusted
// strategy code, so only files that its sandbox could read are accepted.
func (f *freqtradeFlags) copies(names []string, dir string) (files []newFile, _ error) {
	for _, name := range names {
		path := filepath.Join(filepath.Dir(f.path), name)
		info, err := os.Lstat(path)
		isOwn := filepath.Ext(name) == ".py" || name == f.Parameters
		isTaken := name == "taud.py" || strings.HasPrefix(name, "taud_freqtrade")
		if err != nil || !info.Mode().IsRegular() || !strategyFile.MatchString(name) || !isOwn || isTaken {
			return nil, fmt.Errorf("%q: expected a regular file whose name has only letters, digits, '_', "+
				"'-' and '.', and is not one of taud's; rename it", name)
		}
		if there, err := os.Stat(filepath.Join(dir, name)); err == nil && os.SameFile(info, there) {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		files = append(files, newFile{name, text})
	}
	return files, nil
}
