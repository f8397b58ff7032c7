package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/config/samples/strategies"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
)

//go:embed init.yaml
var firstManifest []byte

// firstStrategy has a folder of its own, because a program may read the folder that it is in only
// if neither the data nor the secrets are there.
const firstStrategy = "strategy/ema.py"

// pythonModule is next to the strategy, where Python finds it and the sandbox lets it be read.
const pythonModule = "strategy/taud.py"

func initCommand() *cobra.Command {
	var from string
	c := &cobra.Command{
		Use: "init [FOLDER]", Short: "Write a manifest that is ready to run, and a strategy in Python", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if from != "" {
				return printConverted(c.OutOrStdout(), from, args)
			}
			dir := filepath.Join(append(args, ".")...)
			if err := writeFirst(dir); err != nil {
				return err
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "wrote %s, %s and %s\nnext: taud run --config %[1]s -- python3 %[2]s\n",
				filepath.Join(dir, defaultManifest), filepath.Join(dir, firstStrategy), filepath.Join(dir, pythonModule))
			return err
		},
	}
	c.Flags().StringVar(&from, "from", "", "print this TOML file as a manifest, and write nothing")
	return c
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

// writeFirst writes the files of taud init. It changes nothing if one of them exists.
func writeFirst(dir string) error {
	files := []struct {
		name string
		text []byte
	}{{firstStrategy, strategies.EMA}, {pythonModule, strategies.Module}, {defaultManifest, firstManifest}}
	for _, f := range files {
		if _, err := os.Lstat(filepath.Join(dir, f.name)); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: expected no such file, found one; nothing was written", filepath.Join(dir, f.name))
		}
	}
	if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(firstStrategy)), 0o750); err != nil {
		return fmt.Errorf("expected a folder that this user may write to, such as taud init ~/agent: %w", err)
	}
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(dir, f.name), f.text, 0o600); err != nil {
			return fmt.Errorf("expected a folder that this user may write to, such as taud init ~/agent: %w", err)
		}
	}
	return nil
}
