package daemontest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// KrakenClient trades ETH/USD on a simulated Kraken of this machine.
type KrakenClient struct {
	t     *testing.T
	venue *kraken.Venue
}

// NewKrakenClient returns a client that signs with secret, and has read its account.
func NewKrakenClient(t *testing.T, url, secret string) *KrakenClient {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		credential.APIKey:       "key",
		credential.PrivateKey:   secret,
		credential.AllowedHosts: "127.0.0.1",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	client, err := kraken.New(config.ExchangeVenue{
		URL:        url,
		Pair:       "ETHUSD",
		KeyFile:    credential.File(filepath.Join(dir, credential.APIKey)),
		SecretFile: credential.File(filepath.Join(dir, credential.PrivateKey)),
	}, venue.Clock{Wall: time.Now, Boot: lease.Boottime})
	if err != nil {
		t.Fatal(err)
	}
	client.Account(t.Context())
	return &KrakenClient{t, client}
}

// Send places an order, whatever the response is.
func (c *KrakenClient) Send(id string, action core.Action) {
	c.venue.Do(c.t.Context(), venue.Order{ID: id, Action: action})
}

// Validate fails the test unless the exchange would accept the order.
func (c *KrakenClient) Validate(id string, action core.Action) {
	c.t.Helper()
	if got := c.venue.Inspect(c.t.Context(), venue.Order{ID: id, Action: action}).Rejection; got != venue.Known("") {
		c.t.Fatalf("expected the order to be validated, found %+v", got)
	}
}
