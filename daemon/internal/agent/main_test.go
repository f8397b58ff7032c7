package agent

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

func TestMain(m *testing.M) {
	httpx.Dial = port.DialLocal
	m.Run()
}
