package binance_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// useEd25519 gives the exchange a public key, and the Secret its private key.
func (m *market) useEd25519() {
	key := ed25519.NewKeyFromSeed([]byte("a seed of thirty-two bytes, once"))
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		m.t.Fatal(err)
	}
	m.With(func(s *state) { s.PublicKey = key.Public().(ed25519.PublicKey) })
	m.put(credential.PrivateKey, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})))
}

func TestEd25519KeySignsEveryKindOfRequest(t *testing.T) {
	m := newMarket(t)
	m.useEd25519()
	m.restart()
	m.do(m.buy(), core.Filled, bought)
	stop := m.stop()
	m.do(stop, core.Pending)
	m.query(stop, core.Pending)
	m.expect(m.Cancel(t.Context(), stop), core.Cancelled)

	m.put(credential.PrivateKey, testSecret)
	m.mentions(m.do(m.sell(), core.Rejected).Reason, "invalid signature")
}

func TestKeyThatMayStopWorkingIsReported(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.AnyAddress = true
		s.Expires = 1_900_000_000_000
	})
	if f := m.Inspect(t.Context(), m.buy()); !f.NeedsAllowlist || f.KeyExpires.Unix() != 1_900_000_000 {
		t.Errorf("HMAC: want an allowlist to be needed, and an expiry, got %+v", f)
	}
	m.useEd25519()
	if f := m.Inspect(t.Context(), m.buy()); f.NeedsAllowlist {
		t.Errorf("Ed25519: want no allowlist to be needed, got %+v", f)
	}
}

func TestExitGoesThroughAnOrderOfTheSameAccount(t *testing.T) {
	for _, modes := range [][]string{{"EXPIRE_TAKER", "EXPIRE_MAKER"}, {"EXPIRE_BOTH", "NONE"}} {
		m := newMarket(t)
		m.With(func(s *state) {
			s.OwnOrder = true
			s.SelfTradeModes = modes
			s.Balances["ETH"] = val("2")
		})
		m.do(m.sell(), core.Filled)
		stop := m.stop()
		m.do(stop, core.Pending)
		m.With(func(s *state) {
			s.OwnOrder = true
			s.Bid = val("1890")
		})
		m.query(stop, core.Filled)
	}
}

func TestBuyCancelsNoOrderOfTheSameAccount(t *testing.T) {
	for want, modes := range map[core.Result][]string{
		core.Cancelled: {"EXPIRE_MAKER", "NONE", "EXPIRE_TAKER"},
		core.Rejected:  {"EXPIRE_MAKER", "EXPIRE_BOTH"},
	} {
		m := newMarket(t)
		m.With(func(s *state) {
			s.OwnOrder = true
			s.SelfTradeModes = modes
		})
		m.do(m.buy(), want)
		m.With(func(s *state) {
			if !s.OwnOrder {
				t.Errorf("%v: want the other order to rest, got it expired", modes)
			}
		})
	}
}

func TestSellFollowsAChangeOfTheAllowedModes(t *testing.T) {
	m := newMarket(t)
	m.Account(t.Context())
	m.With(func(s *state) { s.SelfTradeModes = []string{"EXPIRE_TAKER"} })
	if got := m.do(m.sell(), core.Rejected); !got.Transient {
		t.Errorf("want a transient rejection, got %+v", got)
	}
	m.do(m.sell(), core.Filled)
}

func TestEveryReadOfAnExitIsTried(t *testing.T) {
	m := newMarket(t)
	m.Account(t.Context())
	if err := m.TryExitReads(t.Context(), m.buy()); err != nil || m.requests("POST")+m.requests("DELETE") > 0 {
		t.Fatalf("want only reads, and no error, got %v", err)
	}
	for path, want := range map[string]string{
		"ticker/bookTicker": "bid",
		"avgPrice":          "average price",
		"order":             "order status",
		"myTrades":          "trades",
		"allOrders":         "listing orders",
	} {
		m.fail(fault{Request: "GET /api/v3/" + path, Status: 404})
		m.mentions(fmt.Sprint(m.TryExitReads(t.Context(), m.buy())), want)
	}
}

func TestSymbolThatTheAccountMayNotTradeFailsTheTestOrder(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) { s.PermissionSets = [][]string{{"MARGIN", "SPOT"}, {"TRD_GRP_004"}} })
	m.Account(t.Context())
	m.mentions(m.Inspect(t.Context(), m.buy()).Rejection.Value, "permissionSets")
	m.do(m.sell(), core.Filled)
	m.With(func(s *state) { s.Permissions = []string{"SPOT", "TRD_GRP_004"} })
	m.Account(t.Context())
	m.do(m.buy(), core.Filled)
}

func TestRejectedSellNamesSimpleEarn(t *testing.T) {
	m := newMarket(t)
	m.With(func(s *state) {
		s.Balances["ETH"] = 0
		s.Balances["LDETH"] = val("0.1")
	})
	m.Account(t.Context())
	m.mentions(m.do(m.sell(), core.Rejected).Reason, "Simple Earn holds 0.1 as LDETH")
}
