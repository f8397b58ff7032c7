package agent

import (
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestPreflightUsesTheVenueThatWasKept(t *testing.T) {
	dir := folder(t, fmt.Sprintf(krakenVenue, "https://api.kraken.com"),
		"oracle: {sources: [{name: feed, http: {url: 'https://feed.example/', price: $.p}}]}")
	put(t, secretOf(dir), credential.APIKey, "key")
	put(t, secretOf(dir), credential.PrivateKey, "c2VjcmV0")
	c, err := loader(dir)()
	if err != nil {
		t.Fatal(err)
	}
	siblings := NewSiblings([]*config.Config{c})
	kept, err := siblings.Keep(c)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := siblings.newVenue(c); err != nil || got != kept {
		t.Errorf("want the kept venue %p, got %p, %v", kept, got, err)
	}
}
