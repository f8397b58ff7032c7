package spelling_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/spelling"
)

func TestClosest(t *testing.T) {
	names := []string{"run", "status", "stopLossBps", "stopCheckInterval", "--data", "--data-dir", "sp500-daily"}
	for word, want := range map[string]string{
		"rnu": "run", "statsu": "status", "STATUS": "status", "stop_loss_bps": "stopLossBps", "stopLoss": "stopLossBps",
		"datadir": "--data-dir", "dat": "--data", "sp500": "sp500-daily", "leverage": "", "s": "", "": "", "--": "",
	} {
		if got := spelling.Closest(word, names); got != want {
			t.Errorf("%q: want %q, got %q", word, want, got)
		}
	}
}
