package agent

import (
	"log/slog"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestOperatorsLogLevelCountsBeforeTheDaemonsOwn(t *testing.T) {
	dir, _ := ticked(t, 12)
	d := podDaemon(t, dir, newLease(map[string]string{v1alpha1.AnnotationCommands: `{"logLevel":"debug"}`}))
	defer d.stopBackground()
	if got := d.level.Level(); got != slog.LevelInfo {
		t.Errorf("before the Lease is held: expected the daemon's own level info, found %s", got)
	}
	l, err := d.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := d.level.Level(); got != slog.LevelDebug {
		t.Errorf("expected debug, as the operator orders, found %s", got)
	}
	if err := d.end(t.Context(), l, nil); err != nil {
		t.Error(err)
	}
}
