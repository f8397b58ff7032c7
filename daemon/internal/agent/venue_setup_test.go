package agent

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestOrdersOfALiveAgentAreNeverSimulated(t *testing.T) {
	v, err := newLiveVenue(&config.Config{Mode: config.ModeLive}, loop.SystemClock())
	if err == nil || !strings.Contains(err.Error(), "in mode live") {
		t.Fatalf("expected an error about a live agent without a venue, found %v, %v", v, err)
	}
}

func TestDaemonKeepsAResponseThatItCannotRead(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	dir := credential.Dir(t.TempDir())
	for name, value := range map[string]string{
		credential.APIKey: "KEYkeyKEYkey", credential.PrivateKey: "SECRETsecret", credential.AllowedHosts: "127.0.0.1",
	} {
		if err := os.WriteFile(string(dir.File(name)), []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c := &config.Config{Mode: config.ModeLive}
	c.Paths.StateDir = t.TempDir()
	c.Venue.Live = &config.ExchangeVenue{
		Name: "kraken", URL: server.URL, Pair: "ETHUSD",
		KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey),
	}
	d := alone(&daemon{})
	v, err := d.newVenue(c, nil)
	if err != nil {
		t.Fatal(err)
	}
	v.Account(t.Context())
	var text []byte
	for begun := time.Now(); text == nil && time.Since(begun) < 30*time.Second; {
		d.closers[unreadResponses].close() // it gives up on a slow disk
		text, err = os.ReadFile(filepath.Join(c.Paths.StateDir, transcript.UnreadFile))
	}
	if !strings.Contains(string(text), `"status": 404`) {
		t.Errorf("want the response in the state folder, got %q, %v", text, err)
	}
}
