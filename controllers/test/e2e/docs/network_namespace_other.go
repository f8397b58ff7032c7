//go:build !linux

package docs

import (
	"os/exec"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func alone(t *testing.T, _ *exec.Cmd) { tier.Missing(t, "Linux, for a network namespace") }
