package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/config/samples/strategies"
)

//go:embed init.toml
var firstConfig []byte

func initCommand() *cobra.Command {
	return &cobra.Command{
		Use: "init [FOLDER]", Short: "Write a taud.toml that runs at once, and a strategy in Python beside it", Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			dir := "."
			if len(args) > 0 {
				dir = args[0]
			}
			if err := writeFirst(dir); err != nil {
				return err
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "wrote %s and %s\nnext: taud run --config %s\n",
				filepath.Join(dir, "taud.toml"), filepath.Join(dir, "ema.py"), filepath.Join(dir, "taud.toml"))
			return err
		},
	}
}

// writeFirst writes the files of taud init. It changes nothing if one of them exists.
func writeFirst(dir string) error {
	files := []struct {
		name string
		text []byte
	}{{"ema.py", strategies.EMA}, {"taud.toml", firstConfig}}
	for _, f := range files {
		if _, err := os.Lstat(filepath.Join(dir, f.name)); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: expected no such file, found one; nothing was written", filepath.Join(dir, f.name))
		}
	}
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return fmt.Errorf("expected a folder that this user may write to, such as taud init ~/agent: %w", err)
	}
	for _, f := range files {
		if err := os.WriteFile(filepath.Join(dir, f.name), f.text, 0o600); err != nil {
			return fmt.Errorf("expected a folder that this user may write to, such as taud init ~/agent: %w", err)
		}
	}
	return nil
}
