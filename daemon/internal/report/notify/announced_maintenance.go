package notify

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// announceMaintenance tells the owner of a position of the exchange's next maintenance, once for each window. A
// file has the window's start, so that a restart does not repeat the message.
func (n *Notifier) announceMaintenance(s loop.RunStatus) {
	if !s.State.KeepsPosition() { // During an exit, the disk must not delay the loop.
		return
	}
	window := s.Dependencies().Venue.Maintenance
	if window.Start.IsZero() || window.Start.Equal(n.maintenanceAnnounced) {
		return
	}
	n.maintenanceAnnounced = window.Start
	file := filepath.Join(n.stateDir, "notified-maintenance")
	start := window.Start.Format(time.RFC3339)
	// Errors are ignored, because they only repeat the message.
	known, _ := bounded.Do(file, bounded.FileTime, func() (bool, error) {
		text, _ := os.ReadFile(file)
		return string(text) == start, os.WriteFile(file, []byte(start), 0o600)
	})
	if known {
		return
	}
	n.post(Notification{Event: Maintenance, Text: fmt.Sprintf(
		"The exchange has announced maintenance %s. During that time, neither the agent nor a stop order may be "+
			"able to sell. The agent keeps its position. To sell it before then, run: %s",
		window, n.command("flatten"))})
}
