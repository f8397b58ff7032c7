package config_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const slack = "notifications: {receivers: [{format: Slack, secretRef: {name: hook}}]}"

// TestNotificationsAreNoChangeOfSettings protects a position: under a tightened RiskPolicy, another
// digest sells it.
func TestNotificationsAreNoChangeOfSettings(t *testing.T) {
	without := configtest.New(t, config.Machine{}, quantity)
	with := configtest.New(t, config.Machine{}, quantity, slack)
	if without.Digest != with.Digest || len(with.Resource.Spec.Notifications.Receivers) != 1 {
		t.Errorf("expected the same digest, and a receiver for the pod, found %s, %s and %+v",
			without.Digest, with.Digest, with.Resource.Spec)
	}
}

func TestEditorGetsNoCredentialThroughNotifications(t *testing.T) {
	const source = "oracle: {sources: [{name: a, http: {price: $.p, secretRef: {name: hook}, url: " +
		"'https://ntfy.sh/mine/publish?m=$(Notify-URL)'}}]}"
	for spec, want := range map[string]string{
		source: "which only spec.notifications can use",
		"notifications: {receivers: [{format: JSON, secretRef: " +
			"{name: ../other}}]}": "spec.notifications.receivers[0].secretRef.name: must be",
		"notifications: {heartbeat: {url: 'https:///s3cr3t'}}": "spec.notifications.heartbeat.url: " +
			"must be",
	} {
		found := rejection(config.Machine{}, quantity, spec)
		if !strings.Contains(found, want) || strings.Contains(found, "s3cr3t") {
			t.Errorf("%s: expected %q and no token, found %s", spec, want, found)
		}
	}
}

func TestSecretHoldsAWholePrivateURL(t *testing.T) {
	dir := t.TempDir()
	c := configtest.New(t, config.Machine{SecretsDir: dir}, quantity, slack)
	if err := os.Mkdir(filepath.Join(dir, "hook"), 0o700); err != nil {
		t.Fatal(err)
	}
	for url, valid := range map[string]bool{
		"https://a.example/s3cr3t\n": true,
		"http://a.example/s3cr3t":    false,
		"s3cr3t":                     false,
	} {
		if err := os.WriteFile(filepath.Join(dir, "hook", "notify-url"), []byte(url), 0o600); err != nil {
			t.Fatal(err)
		}
		err := c.CheckNotifications()
		if (err == nil) != valid || err != nil && strings.Contains(err.Error(), "s3cr3t") {
			t.Errorf("%q: expected valid to be %t, and no token in an error, found %v", url, valid, err)
		}
	}
}
