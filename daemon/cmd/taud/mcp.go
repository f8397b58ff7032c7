package main

import (
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/report/mcp"
)

// proposalWait is how long a proposal waits for its tick. MCP clients commonly time out after 60 s.
const proposalWait = 20 * time.Second

func mcpCommand() *cobra.Command {
	o := mcp.Options{Wait: proposalWait, Version: fullVersion()}
	c := &cobra.Command{
		Use: "mcp", Short: "Serve the Model Context Protocol on stdio, so that an AI agent can be the strategy", Args: cobra.NoArgs,
		Long: "Serve the Model Context Protocol on stdin and stdout, for a running agent with spec.strategy.inbox." +
			"\nThe tools read its status, candles and explanations, and propose long or flat." +
			"\nNo tool places an order, changes a limit or releases a quarantine.",
		RunE: func(c *cobra.Command, _ []string) error {
			server, err := mcp.New(o)
			if err != nil {
				return err
			}
			if err := server.Run(c.Context(), &sdk.StdioTransport{}); c.Context().Err() == nil {
				return err
			}
			return nil // a signal is how a client stops its server
		},
	}
	c.Flags().StringVar(&o.StatusURL, "status-url", "http://"+config.DefaultListen, "the URL of the agent's status port")
	c.Flags().StringVar(&o.InboxURL, "inbox-url", "http://"+config.DefaultInboxListen, "the URL of the agent's inbox")
	c.Flags().StringVar((*string)(&o.Token), "token-file", "", "the file that holds the inbox's token")
	_ = c.MarkFlagRequired("token-file")
	return c
}
