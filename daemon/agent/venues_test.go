package agent

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

func TestOrdersOfALiveAgentAreNeverSimulated(t *testing.T) {
	v, err := newLiveVenue(&config.Config{Mode: config.ModeLive}, loop.SystemClock())
	if err == nil || !strings.Contains(err.Error(), "in mode live") {
		t.Fatalf("expected an error about a live agent without a venue, found %v, %v", v, err)
	}
}
