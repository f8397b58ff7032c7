package agent

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestReportNamesAMissingSecretOfNotificationsUntilItExists(t *testing.T) {
	dir := folder(t, "notifications: {heartbeat: {secretRef: {name: secret}}}")
	s, err := load(dir)
	if err != nil {
		t.Fatal(err)
	}
	d := alone(&daemon{Setup: s, bootID: "boot", stopLoop: func(error) {}})
	if err := listenOnAnyPort(t, d); err != nil {
		t.Fatal(err)
	}
	l, err := d.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = d.end(t.Context(), l, nil) }()
	problem := func() string {
		if p := new(d.reporter.Report(l.Status(), v1alpha1.PhaseRunning)).Problem("NotNotifying"); p != nil {
			return p.Detail
		}
		return ""
	}
	const want = `spec.notifications.heartbeat.secretRef: the Secret "secret" is missing`
	if got := problem(); !strings.HasPrefix(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
	synctest.Test(t, func(t *testing.T) {
		onVirtualTime := &daemon{Setup: s, reporter: d.reporter}
		onVirtualTime.watchSecrets(t.Context())
		put(t, secretOf(dir), "heartbeat-url", nobodyListens)
		time.Sleep(31 * time.Second)
	})
	if got := problem(); got != "" {
		t.Errorf("want no problem once the Secret exists, got %q", got)
	}
}
