package main

import (
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/config/crd"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/scaffold"
)

func schemaCommand() *cobra.Command {
	return &cobra.Command{
		Use: "schema", Short: "Print the manifest's JSON Schema, for editors", Args: cobra.NoArgs,
		Long: "Print the manifest's JSON Schema, with which an editor can complete and check each field.\n" +
			"Only taud check finds fields that contradict each other.\n" +
			"taud init saves the schema next to the manifest. Save it again after an upgrade.",
		Example: "  taud schema > " + scaffold.SchemaFile,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := c.OutOrStdout().Write(crd.TauDaemonSchema)
			return err
		},
	}
}
