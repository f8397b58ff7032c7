package scaffold

import (
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

//go:embed init_mcp.yaml
var mcpManifest []byte

// writeMCPAgent writes an agent for a language model, its inbox's token, and the configuration of an
// MCP client. The token is not printed, because taud mcp finds it.
func writeMCPAgent(out io.Writer, dir, firstAgent string, text []byte) error {
	path := filepath.Join(dir, cli.DefaultManifest)
	client, err := mcpClientConfig(path)
	if err != nil {
		return err
	}
	secret := filepath.Join("secrets", firstAgent+inboxSecretSuffix)
	token := newFile{filepath.Join(secret, credential.Token), []byte(rand.Text() + rand.Text() + "\n")}
	// Only a pod requires this key. With it, the folder also works as a cluster's Secret.
	allowed := newFile{filepath.Join(secret, credential.AllowedInbox), []byte("true\n")}
	if err := writeFolder(dir, text, token, allowed, newFile{"mcp.json", client}); err != nil {
		return err
	}
	fmt.Fprintf(out, "wrote your settings to %s, and the model's token to %s\n"+
		"add this to your MCP client (it is also in mcp.json):\n%s", path, token.name, client)
	return printNextStep(out, path, "run")
}

// mcpClientConfig returns the JSON that most MCP clients take. Its paths are absolute, because a
// client has another working folder and PATH.
func mcpClientConfig(manifestPath string) ([]byte, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	manifestPath, err = filepath.Abs(manifestPath)
	if err != nil {
		return nil, err
	}
	server := map[string]any{"command": program, "args": []string{"mcp", "--config", manifestPath}}
	text, err := json.Marshal(map[string]any{"mcpServers": map[string]any{"taud": server}})
	return append(text, '\n'), err
}
