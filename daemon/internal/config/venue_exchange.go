package config

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// KrakenHost is where Kraken's keys may be sent if their Secret has no allowed-hosts.
const KrakenHost = v1alpha1.KrakenHost

func newExchange(e *v1alpha1.ExchangeAccount, market v1alpha1.Market, m *Machine) *ExchangeVenue {
	dir := m.secret(e.SecretRef)
	pair := strings.ReplaceAll(string(market), "/", "")
	if e.Field == "kraken" {
		pair = krakenPair(market)
	}
	return &ExchangeVenue{
		Name: e.Field, URL: e.URL, Host: e.Host, Sandbox: e.Sandbox.Lower(), US: e.US, Pair: pair,
		KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey),
		Market: string(market),
	}
}

// krakenPair returns a market as Kraken's requests name it. Kraken has its own names for two
// assets.
func krakenPair(market v1alpha1.Market) string {
	own := map[string]string{"BTC": "XBT", "DOGE": "XDG"}
	base, quote, _ := strings.Cut(string(market), "/")
	return cmp.Or(own[base], base) + cmp.Or(own[quote], quote)
}

// ExchangeVenue is the spot market of an exchange that takes an API key, over its REST interface.
type ExchangeVenue struct {
	// Name is the exchange's field in the spec, such as kraken.
	Name string
	// URL of the interface, without a path.
	URL string
	// Host is where the keys may be sent if their Secret has no allowed-hosts.
	Host string
	// Sandbox is demo or testnet if the account's funds have no value.
	Sandbox string
	// US is true for Binance.US.
	US bool
	// Pair as the exchange's requests name it, such as ETHUSD.
	Pair string
	// KeyFile and SecretFile hold the API key and the private key.
	KeyFile, SecretFile credential.File
	// Market is the pair as the manifest and the Secret name it, such as ETH/USD.
	Market string
	// BuysFile records the day's buys of all agents with this Secret in the data folder.
	BuysFile string
	// Phase spreads the periodic requests of different agents.
	Phase Phase
}

// SpendLimit returns the limits that the key's owner sets on buys.
func (e *ExchangeVenue) SpendLimit() credential.SpendLimit {
	return credential.SpendLimit{Key: e.KeyFile, Market: e.Market, Journal: e.BuysFile}
}

// Server implements LiveVenue.
func (e *ExchangeVenue) Server() string { return e.URL }

func (e *ExchangeVenue) market() string {
	if e.Sandbox != "" {
		return e.Name + " " + e.Sandbox + " " + e.URL + " " + e.Pair
	}
	return e.Name + " " + e.URL + " " + e.Pair
}

func (e *ExchangeVenue) mayShareKey(other *core.Boot, secretsDir string) bool {
	if !strings.HasPrefix(other.Market, e.Name+" ") {
		return false
	}
	key := credential.Dir(filepath.Join(secretsDir, other.Secret)).File(credential.APIKey).Digest(e.URL)
	return key == "" || key == e.KeyFile.Digest(e.URL)
}

func (e *ExchangeVenue) credentials(*core.Params) []Credential {
	key := "spec.venue." + e.Name + ".secretRef"
	apiKey := token(key, e.KeyFile, e.URL, e.Host)
	sendable := apiKey.Check
	apiKey.Check = func() error { return cmp.Or(sendable(), e.KeyFile.NoWallet(), e.SpendLimit().Check()) }
	apiKey.CheckExit = sendable
	privateKey := token(key, e.SecretFile, e.URL, e.Host)
	if e.Name == "binance" {
		privateKey.Check = func() error { _, err := e.SecretFile.SigningKey(e.URL, e.Host); return err }
	}
	return []Credential{apiKey, privateKey}
}
