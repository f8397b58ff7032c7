package checktest

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/check"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Warnings returns the warnings of taud check about a configuration, one line each. It needs
// neither credentials nor a network.
func Warnings(t testing.TB, c *config.Config) []string {
	t.Helper()
	setup, err := agent.NewUncheckedSetup(c)
	if err != nil {
		t.Fatal(err)
	}
	return check.Warnings(t.Context(), setup)
}
