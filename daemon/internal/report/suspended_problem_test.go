package report

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestSuspensionIsNoEditThatFailed(t *testing.T) {
	for held, want := range map[error]fault.Code{
		config.ErrSuspended:  fault.SuspendedOnHost,
		errors.New("a typo"): fault.EditHeld,
	} {
		r := Reporter{HeldEdit: held}
		if got := r.editCheck(); got.code != want || !got.present() {
			t.Errorf("%v: want the problem %s, got %+v", held, want, got)
		}
	}
}
