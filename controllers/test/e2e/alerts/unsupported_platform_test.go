//go:build !linux

package alerts

import (
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestEveryAlertArrivesForItsCauseLong(t *testing.T) {
	tier.Long(t)
	tier.Missing(t, "Linux, for strace and a mount namespace")
}
