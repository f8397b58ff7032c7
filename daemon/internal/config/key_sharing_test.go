package config_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestKeySharingBetweenLedgers(t *testing.T) {
	secrets := t.TempDir()
	keyFile := func(secret string) string { return filepath.Join(secrets, secret, credential.APIKey) }
	for secret, key := range map[string]string{"own": "key-1", "copy": "key-1\n", "other": "key-2"} {
		if err := os.Mkdir(filepath.Join(secrets, secret), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(keyFile(secret), []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	kraken := &config.ExchangeVenue{Name: "kraken", KeyFile: credential.File(keyFile("own"))}
	wallet := &config.UniswapV2Venue{ChainID: 1, Account: "0xAB"}
	for _, c := range []struct {
		name           string
		venue          config.LiveVenue
		market, secret string
		want           bool
	}{
		{"the same Secret", kraken, "kraken https://k ETHUSD", "own", true},
		{"another market", kraken, "kraken https://k XBTUSD", "own", true},
		{"a copy of the key", kraken, "kraken https://k ETHUSD", "copy", true},
		{"a Secret that is gone", kraken, "kraken https://k ETHUSD", "gone", true},
		{"another key", kraken, "kraken https://k ETHUSD", "other", false},
		{"another exchange", kraken, "binance https://b ETHUSDT", "gone", false},
		{"the same wallet", wallet, "uniswap_v2 chain 1 account 0xab 0x1/0x2", "", true},
		{"another wallet", wallet, "uniswap_v2 chain 1 account 0xabc 0x1/0x2", "", false},
		{"a wallet and an exchange", wallet, "kraken https://k ETHUSD", "own", false},
		{"paper", nil, "kraken https://k ETHUSD", "own", false},
	} {
		own := config.Config{Venue: config.Venue{Live: c.venue}, Paths: config.Paths{SecretsDir: secrets}}
		if got := own.MayShareKey(&core.Boot{Market: c.market, Secret: c.secret}); got != c.want {
			t.Errorf("%s: expected %t, found %t", c.name, c.want, got)
		}
	}
}
