package config

import (
	"cmp"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/credential"
)

// KrakenHost is where the exchange's keys may be sent if their Secret has no allowed-hosts.
const KrakenHost = "api.kraken.com"

func newKraken(k *v1alpha1.KrakenVenue, market v1alpha1.Market, m *Machine) *KrakenVenue {
	dir := m.secret(k.SecretRef)
	return &KrakenVenue{
		URL: k.URL, Pair: krakenPair(market), KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey),
		Market: string(market), BuysFile: m.buysFile(),
	}
}

// krakenPair returns a market as Kraken's requests name it. Kraken has its own names for two
// assets.
func krakenPair(market v1alpha1.Market) string {
	own := map[string]string{"BTC": "XBT", "DOGE": "XDG"}
	base, quote, _ := strings.Cut(string(market), "/")
	return cmp.Or(own[base], base) + cmp.Or(own[quote], quote)
}

// KrakenVenue is the spot market of the exchange Kraken, over its REST interface.
type KrakenVenue struct {
	// URL of the interface, without a path.
	URL string
	// Pair as the exchange's requests name it, such as ETHUSD.
	Pair string
	// KeyFile and SecretFile hold the API key and the private key (base64).
	KeyFile, SecretFile credential.File
	// Market is the pair as the manifest and the Secret name it, such as ETH/USD.
	Market string
	// BuysFile records the day's buys.
	BuysFile string
}

// Budget returns the limits that the key's owner sets on buys.
func (k *KrakenVenue) Budget() credential.Budget {
	return credential.Budget{Key: k.KeyFile, Market: k.Market, Journal: k.BuysFile}
}

// Server implements LiveVenue.
func (k *KrakenVenue) Server() string { return k.URL }

func (k *KrakenVenue) market() string { return "kraken " + k.URL + " " + k.Pair }

func (k *KrakenVenue) credentials(*core.Params) []Credential {
	const key = "spec.venue.kraken.secretRef"
	apiKey := token(key, k.KeyFile, k.URL, KrakenHost)
	sendable := apiKey.Check
	apiKey.Check = func() error { return cmp.Or(sendable(), k.KeyFile.NoWallet(), k.Budget().Check()) }
	apiKey.CheckExit = sendable
	return []Credential{apiKey, token(key, k.SecretFile, k.URL, KrakenHost)}
}
