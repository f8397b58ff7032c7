package kraken

import (
	"math"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestAccessIsRefusedOnceNoNonceIsLeft(t *testing.T) {
	for nonce, refused := range map[int64]bool{math.MaxInt64: true, 1.8e15: false} {
		m := newMarket(t, nil)
		m.server.UseNonce(nonce)
		m.venue.Account(m.ctx())
		if got := m.venue.Access(); strings.Contains(got.Refusal, "create a new key") != refused {
			t.Errorf("after the nonce %d: want refused=%v, got %+v", nonce, refused, got)
		}
	}
}

func TestAccessTellsAMistypedMarketFromAnOutage(t *testing.T) {
	for text, unlisted := range map[string]bool{"EQuery:Unknown asset pair": true, "EService:Unavailable": false} {
		m := newMarket(t, nil)
		m.server.Fail(krakentest.Fault{Errors: []string{text}, Times: -1})
		m.venue.Account(m.ctx())
		if got := m.venue.Access(); got.Unlisted != unlisted {
			t.Errorf("%s: want unlisted=%v, got %+v", text, unlisted, got)
		}
	}
}
