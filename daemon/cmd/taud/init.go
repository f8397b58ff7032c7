package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/config/samples/strategies"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
)

//go:embed init.yaml
var firstManifest []byte

const firstKustomization = `# kubectl apply -k . deploys the agent. An edit of these files renames the ConfigMap, which
# restarts the strategy. List every file that the strategy reads.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [agent.yaml]
configMapGenerator:
- name: ema
  files: [ema.py, taud.py]
configurations: [kustomizeconfig.yaml]
`

const kustomizeConfig = `# Lets kustomize write the generated name of the ConfigMap into the TauDaemon.
nameReference:
- kind: ConfigMap
  fieldSpecs:
  - {kind: TauDaemon, path: spec/strategy/program/configMapRef/name}
`

const gitignore = `# Keys of the exchange and the strategy, and the ledgers with their signing keys.
secrets/
*.key
data/
__pycache__/
`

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
			_, err := fmt.Fprintf(c.OutOrStdout(), "wrote %s with its schema, the strategy ema.py with taud.py, a kustomization and .gitignore\n"+
				"next: taud run --config %[1]s\n", filepath.Join(dir, defaultManifest))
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

// writeFirst writes the files of taud init. It changes nothing if one of them exists, except
// that it adds to a .gitignore.
func writeFirst(dir string) error {
	info, err := os.Stat(dir)
	isFile := err == nil && !info.IsDir()
	namesManifest := err != nil && slices.Contains([]string{".yaml", ".yml", ".toml"}, filepath.Ext(dir))
	if isFile || namesManifest {
		return fmt.Errorf("%s: expected a folder, found the name of a file; taud init FOLDER writes %s into FOLDER", dir, defaultManifest)
	}
	files := []struct {
		name string
		text []byte
	}{
		{defaultManifest, append([]byte(schemaLine), firstManifest...)}, {schemaFile, crd.TauDaemonSchema},
		{"ema.py", strategies.EMA}, {"taud.py", strategies.Module},
		{"kustomization.yaml", []byte(firstKustomization)}, {"kustomizeconfig.yaml", []byte(kustomizeConfig)},
	}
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
	return ignoreKeys(filepath.Join(dir, ".gitignore"))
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
