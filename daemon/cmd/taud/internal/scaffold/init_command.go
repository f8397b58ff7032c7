package scaffold

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/config/samples/strategies"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/check"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy/python"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

//go:embed init.yaml
var firstManifest []byte

const gitignore = `# Keys of the exchange and the strategy, and the ledgers with their signing keys.
secrets/
*.key
data/
__pycache__/
`

// Command returns taud init.
func Command() *cobra.Command {
	var from string
	var forMCP bool
	var flags portfolioFlags
	var freqtrade freqtradeFlags
	c := &cobra.Command{
		Use:   "init [FOLDER]",
		Short: "Write a manifest that is ready to run, and a strategy in Python",
		Args:  cobra.MatchAll(rejectMarketAsFolder, cobra.MaximumNArgs(1)),
		RunE: func(c *cobra.Command, args []string) error {
			dir := filepath.Join(append(args, ".")...)
			if err := flags.parse(c); err != nil {
				return err
			}
			template := firstManifest
			if flags.markets != nil {
				template = marketManifest
			}
			if forMCP {
				template = mcpManifest
			}
			if flags.markets != nil {
				venue, err := flags.venueFor(flags.markets[0])
				if err != nil {
					return err
				}
				template = venue.setIn(template)
				if !forMCP {
					template = venue.pace(template)
				}
				freqtrade.Market = flags.markets[0]
			}
			if freqtrade.path != "" {
				return freqtrade.write(c, dir, &flags)
			}
			if err := freqtrade.checkUnused(c); err != nil {
				return err
			}
			if from != "" {
				return printConverted(c.OutOrStdout(), from, args)
			}
			text, firstAgent, err := flags.resourceOf(template)
			if err != nil {
				return err
			}
			if forMCP {
				return writeMCPAgent(c.OutOrStdout(), dir, firstAgent, text)
			}
			if err := writeAgent(dir, text, kustomizationOf(firstAgent, "ema.py"),
				newFile{"ema.py", strategies.EMA}); err != nil {
				return err
			}
			path := filepath.Join(dir, cli.DefaultManifest)
			fmt.Fprintf(c.OutOrStdout(), "wrote your settings to %s, and an example strategy to ema.py\n", path)
			return printNextStep(c.OutOrStdout(), path, "run")
		},
	}
	c.Flags().StringVar(&from, "from", "", "print this TOML file as a manifest, and write nothing")
	flags.register(c)
	c.Flags().BoolVar(&forMCP, "mcp", false,
		"write an agent for an AI model instead, with a token and the JSON for an MCP client")
	freqtrade.register(c)
	for _, name := range []string{"markets", "venue", "capital", "max-loss-per-day"} {
		c.MarkFlagsMutuallyExclusive(name, "from")
	}
	c.MarkFlagsMutuallyExclusive("from", "freqtrade", "mcp")
	return c
}

// rejectMarketAsFolder catches markets that are separated by a space. The second market would
// otherwise become the folder, and never be traded.
func rejectMarketAsFolder(_ *cobra.Command, args []string) error {
	for _, arg := range args {
		if first, _, _ := strings.Cut(arg, ","); marketName.MatchString(first) {
			return fmt.Errorf("expected a folder, found the market %s; separate markets with a comma and no space, "+
				"as in --markets BTC/USD,ETH/USD", first)
		}
	}
	return nil
}

// printNextStep prints what a new manifest puts at stake, and the command to run next.
func printNextStep(out io.Writer, path, command string) error {
	file, err := manifest.ReadPortfolio(path, config.Machine{})
	if err != nil {
		return err
	}
	configs, err := file.Configs()
	if err != nil {
		return err
	}
	var total check.Stakes
	for _, c := range configs {
		full, known := check.FullWorthAtAnyPrice(&c.Params)
		if err := total.Add(check.StakesOf(&c.Params, full, known)); err != nil {
			return err
		}
	}
	p := terminal.NewPrinter(out)
	p.Linef("%s", portfolio.DescribeSums(configs))
	for _, line := range total.ExposureLines(check.UnitsOf(configs[0])) {
		p.Linef("%s: %s", line[0], line[1])
	}
	if folders := krakenKeyFolders(file); len(folders) > 1 {
		p.Linef("API keys: paper trading needs none; to go live, create a Kraken key for each market, "+
			"and store the keys in %s", explain.List(folders))
	}
	where := ""
	if dir := filepath.Dir(path); dir != "." {
		where = ", in the folder " + suggest.Quote(dir)
	}
	p.Linef("next: taud %s%s", command, where)
	return p.Err()
}

// krakenKeyFolders returns the folder from which each agent at Kraken reads its API key in mode
// Live. It reads the manifest, because the configuration of a Paper agent has no key.
func krakenKeyFolders(file *manifest.Portfolio) (folders []string) {
	for _, agent := range file.Agents {
		resource, err := agent.Unvalidated()
		if err != nil {
			return nil
		}
		if kraken := resource.Spec.Venue.Kraken; kraken != nil && kraken.SecretRef != nil {
			folders = append(folders, filepath.Join("secrets", kraken.SecretRef.Name))
		}
	}
	return folders
}

func printConverted(out io.Writer, file string, args []string) error {
	if len(args) > 0 {
		return fmt.Errorf("--from prints the manifest: expected no folder, found %s", args[0])
	}
	text, err := manifest.FromTOML(file)
	if err == nil {
		_, err = out.Write(text)
	}
	return err
}

type newFile struct {
	name string
	text []byte
}

// writeAgent writes an agent whose strategy is a Python program.
func writeAgent(dir string, agent []byte, kustomization string, program ...newFile) error {
	return writeFolder(dir, agent, append([]newFile{
		{"taud.py", python.Module},
		{"kustomization.yaml", []byte(kustomization)},
		{"kustomizeconfig.yaml", []byte(kustomizeConfig)},
	}, program...)...)
}

// writeFolder writes the files of taud init. It changes nothing if one of them exists, except
// that it adds to a .gitignore.
func writeFolder(dir string, agent []byte, more ...newFile) error {
	info, err := os.Stat(dir)
	isFile := err == nil && !info.IsDir()
	namesManifest := err != nil && slices.Contains([]string{".yaml", ".yml", ".toml"}, filepath.Ext(dir))
	if isFile || namesManifest {
		return fmt.Errorf("%s: expected a folder, found the name of a file; taud init FOLDER writes %s into FOLDER",
			dir, cli.DefaultManifest)
	}
	if !bytes.Contains(agent, []byte(listHeader)) { // the schema is that of one TauDaemon
		agent = append([]byte(schemaLine), agent...)
	}
	files := append([]newFile{
		{cli.DefaultManifest, agent}, {SchemaFile, crd.TauDaemonSchema},
	}, more...)
	for _, f := range files {
		if _, err := os.Lstat(filepath.Join(dir, f.name)); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s exists already, so nothing was written", filepath.Join(dir, f.name))
		}
	}
	ignore := filepath.Join(dir, ".gitignore")
	if info, err := os.Lstat(ignore); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s: expected a regular file, found a link or a folder; nothing was written", ignore)
	}
	for _, f := range files {
		path := filepath.Join(dir, f.name)
		err := os.MkdirAll(filepath.Dir(path), 0o750)
		if err == nil {
			err = os.WriteFile(path, f.text, 0o600)
		}
		if err != nil {
			return fmt.Errorf("expected a folder that this user may write to, such as taud init ~/agent: %w", err)
		}
	}
	return ignoreKeys(ignore)
}

// ignoreKeys appends gitignore to a file, which it creates if needed.
func ignoreKeys(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	text := gitignore
	if info, err := file.Stat(); err != nil || info.Size() > 0 {
		text = "\n" + text // its last line may be unterminated
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// SchemaFile is the schema's name next to a manifest, and schemaLine tells an editor of it.
const (
	SchemaFile = "taudaemon.schema.json"
	schemaLine = "# yaml-language-server: $schema=./" + SchemaFile + "\n"
)
