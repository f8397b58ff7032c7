package kraken

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestKeysOwnerLimitsBuysAndNoSell(t *testing.T) {
	m := newMarket(t, nil)
	secret := filepath.Dir(string(m.config.KeyFile))
	put(t, filepath.Join(secret, credential.AllowedMarkets), "ETH/USD")
	put(t, filepath.Join(secret, credential.MaxOrder), "300 USD")
	put(t, filepath.Join(secret, credential.MaxDailyBuys), "500 USD")
	newVolume := func() {
		m.config.Market = "ETH/USD"
		m.config.BuysFile = filepath.Join(t.TempDir(), "buys.json")
		m.restart()
	}
	denied := func(qty, limit string) {
		t.Helper()
		before := strings.Count(m.calls(), "AddOrder")
		s := m.do(m.order(core.Buy, qty, "2002"))
		if s.Result != core.Rejected || !strings.Contains(s.Reason, "in "+limit) ||
			strings.Count(m.calls(), "AddOrder") != before {
			t.Errorf("a buy of %s: expected %s to deny it, found %+v", qty, limit, s)
		}
	}
	filled := func(side core.Side, qty, limit string) {
		t.Helper()
		if s := m.do(m.order(side, qty, limit)); s.Result != core.Filled {
			t.Fatalf("a %s of %s: expected a fill, found %+v", side, qty, s)
		}
	}
	newVolume()
	denied("0.2", credential.MaxOrder)
	filled(core.Buy, "0.1", "2002")
	m.restart()
	filled(core.Buy, "0.1", "2002")
	denied("0.1", credential.MaxDailyBuys)
	newVolume()
	denied("0.1", credential.MaxDailyBuys)
	put(t, filepath.Join(secret, credential.AllowedMarkets), "BTC/USD")
	denied("0.01", credential.AllowedMarkets)
	put(t, filepath.Join(secret, credential.AllowedChain), "1")
	if s := m.do(m.order(core.Buy, "0.01", "2002")); !strings.Contains(s.Reason, credential.AllowedChain) {
		t.Errorf("expected a limit that Kraken cannot enforce to deny a buy, found %+v", s)
	}
	filled(core.Sell, "1", "1990")
}

func TestPreflightLearnsOfALimitBelowItsBuy(t *testing.T) {
	for _, limit := range []string{credential.MaxOrder, credential.MaxDailyBuys} {
		for amount, denied := range map[string]bool{"200.19 USD": true, "200.2 USD": false} {
			m := newMarket(t, nil)
			secret := filepath.Dir(string(m.config.KeyFile))
			put(t, filepath.Join(secret, credential.AllowedMarkets), "ETH/USD")
			put(t, filepath.Join(secret, limit), amount)
			m.config.Market = "ETH/USD"
			m.restart()
			m.venue.Account(t.Context())
			if err := m.venue.Inspect(t.Context(), m.order(core.Buy, "0.1", "2002")).Denial; (err != nil) != denied {
				t.Errorf("%s of %s: expected a denial to be %t, found %v", limit, amount, denied, err)
			}
		}
	}
}
