package config_test

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// The specs of a live agent on each venue.
const (
	live = quantity + configtest.Live + "oracle: {sources: [{name: a, http: {url: 'https://example/x', " +
		"price: $.p}}]}\n"
	onKraken  = live + "market: ETH/USD\nvenue: {kraken: {secretRef: {name: account}}}\n"
	onUniswap = live + `economics: {gasUnitCost: "0.5"}
venue:
  uniswapV2:
    rpcURL: https://node.example
    chainID: 1
    router: "0x1111111111111111111111111111111111111111"
    base: "0x2222222222222222222222222222222222222222"
    quote: "0x3333333333333333333333333333333333333333"
    account: "0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa"
    secretRef: {name: account}
`
)

func kraken(fields string) string  { return onKraken + "venue: {kraken: {" + fields + "}}\n" }
func uniswap(fields string) string { return onUniswap + "venue: {uniswapV2: {" + fields + "}}\n" }

func TestLiveAgentOnEachVenueIsReadWithItsDefaults(t *testing.T) {
	const dir = "/agent/secrets/account"
	pair := config.UniswapV2Venue{
		RPCURL:          "https://node.example",
		ChainID:         1,
		Router:          "0x7a250d5630B4cF539739dF2C5dAcb4c659F2488D",
		Base:            "0x2222222222222222222222222222222222222222",
		Quote:           "0x3333333333333333333333333333333333333333",
		Account:         "0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa",
		Secret:          dir,
		Confirmations:   12,
		GasMarginBps:    15000,
		MaxGasPriceGwei: 100,
		BuysFile:        "/agent/data/test/live/buys.json",
	}
	tuned := pair
	tuned.Router = "0x11"
	tuned.BurnAddress = "0xdEaD"
	tuned.NativePrice = fixed.MustParse("2500")
	tuned.Confirmations = 2
	tuned.GasMarginBps = 0
	tuned.MaxGasPriceGwei = 7
	const buys = "/agent/data/buys_account.json"
	for spec, want := range map[string]config.LiveVenue{
		onKraken: &config.ExchangeVenue{
			Name: "kraken", Host: "api.kraken.com",
			URL: "https://api.kraken.com", Pair: "ETHUSD", KeyFile: dir + "/api-key", SecretFile: dir + "/private-key",
			Market: "ETH/USD", BuysFile: buys, Phase: 40838},
		kraken("url: 'https://kraken.example'"): &config.ExchangeVenue{
			Name: "kraken", Host: "api.kraken.com",
			URL: "https://kraken.example", Pair: "ETHUSD", KeyFile: dir + "/api-key", SecretFile: dir + "/private-key",
			Market: "ETH/USD", BuysFile: buys, Phase: 40838},
		uniswap("router: null"): &pair,
		uniswap("router: '0x11', burnAddress: '0xdEaD', nativePrice: '2500', confirmations: 2, gasMarginBps: 0, " +
			"maxGasPriceGwei: 7"): &tuned,
	} {
		c := configtest.New(t, config.Machine{}, spec)
		expect(t, spec, c.Venue.Live, want)
		expect(t, "mode", c.Mode, config.ModeLive)
		expect(t, "the paper venue of a backtest", c.Venue.Paper, config.PaperVenue{})
		dry := configtest.New(t, config.Machine{}, spec, "mode: Paper")
		if dry.Venue.Live != nil || len(dry.Credentials()) > 0 {
			t.Errorf("mode Paper: expected no live venue and no credential, found %+v", dry.Venue)
		}
	}
}

// TestNameOfAMarketNeverChanges: ledgers hold this name. With another, their daemons would halt.
func TestNameOfAMarketNeverChanges(t *testing.T) {
	for spec, expected := range map[string]string{
		configtest.Simulated:                     "",
		configtest.Simulated + "market: ETH/USD": "paper ETH/USD", // or another coin's price would value the position
		onKraken:                                 "kraken https://api.kraken.com ETHUSD",
		onUniswap: "uniswap_v2 chain 1 account 0xaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa " +
			"0x2222222222222222222222222222222222222222/0x3333333333333333333333333333333333333333",
	} {
		expect(t, "market", configtest.New(t, config.Machine{}, spec).Venue.Market(), expected)
	}
}

// TestUnsafeLiveAgentIsRejectedInGo: a pod does not evaluate the CRD's rules.
func TestUnsafeLiveAgentIsRejectedInGo(t *testing.T) {
	const (
		needsVenue  = "spec.mode: Live needs either an exchange"
		needsOrigin = "spec.venue.kraken.url: must be https:// and a host without a path, got "
		needsMarket = "spec.oracle.sources[0]: must be a real market with mode Live"
	)
	for spec, want := range map[string]string{
		live:                       needsVenue,
		onKraken + onUniswap:       needsVenue,
		kraken("secretRef: null"):  needsVenue,
		uniswap("secretRef: null"): needsVenue,
		uniswap("account: null"):   needsVenue,
		onKraken + "oracle: {sources: [{name: a, simulated: {}}]}": needsMarket,
		onUniswap + "oracle: {sources: [{name: a, replay: {}}]}":   needsMarket,
		onKraken + "economics: {capital: null}": "spec.economics.capital: " +
			"is required with mode Live",
		onKraken + "economics: {capital: '0'}": "spec.economics.capital: " +
			"must be above 0, got 0",
		onKraken + "risk: {maxLossPerDay: null, maxTotalLoss: null}": "spec.risk.maxLossPerDay: " +
			"is required with mode Live",
		onKraken + "risk: {maxTotalLoss: null}": "spec.risk.maxTotalLoss: " +
			"set both maxTotalLoss and maxLossPerDay",
		onKraken + "risk: {maxLossPerDay: '0'}": "spec.risk.maxLossPerDay: " +
			"must be above 0, got 0",
		onKraken + "risk: {maxTotalLoss: '-1'}": "spec.risk.maxTotalLoss: " +
			"must be above 0, got -1",
		onUniswap + "economics: {gasUnitCost: '0'}": "spec.economics.gasUnitCost: " +
			"must be above 0 with mode Live",
		onKraken + "economics: {tradeShareBps: 1}": "spec.economics: " +
			"must set exactly one of tradeQuantity and tradeShareBps",
		onKraken + "economics: {tradeQuantity: null, " +
			"tradeShareBps: 10001}": "spec.economics.tradeShareBps: must be 1 to 10000, got 10001",
		onKraken + "oracle: null": "spec.oracle: " +
			"needs exchanges or sources with mode Live",
		onKraken + "economics: {burnShareBps: 5}": "spec.economics.burnShareBps: " +
			"must be 0 with venue.kraken",
		kraken("url: 'http://api.kraken.com'"):    needsOrigin + `"http://api.kraken.com"`,
		kraken("url: 'https://api.kraken.com/0'"): needsOrigin + `"https://api.kraken.com/0"`,
		kraken("url: 'https://me:secret@api.kraken.com'"): needsOrigin +
			`"https://...@api.kraken.com"`,
		uniswap("rpcURL: 'http://node.example'"): "spec.venue.uniswapV2.rpcURL: " +
			"must be https",
		uniswap("rpcURL: 'https://node.example/$(key)'"): "expected a key that may be sent",
	} {
		if found := rejection(config.Machine{}, spec); !strings.Contains(found, want) {
			t.Errorf("%s\nexpected %q, found %s", spec, want, found)
		}
	}
}

func TestCredentialsMustBeThereAndNotReadableByOthers(t *testing.T) {
	m := config.Machine{SecretsDir: t.TempDir()}
	dir := filepath.Join(m.SecretsDir, "account")
	write(t, filepath.Join(dir, "rpc"), "https://node.example/v3/key")
	write(t, filepath.Join(dir, "allowed-hosts"), "node.example")
	write(t, filepath.Join(dir, "key", "x"), "")
	for _, name := range []string{"private-key", "password"} {
		write(t, filepath.Join(dir, name), "x")
		if err := os.Chmod(filepath.Join(dir, name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	missing := fmt.Sprintf(`the Secret %q is missing, or lacks the key "api-key": there is no file %s/api-key`,
		filepath.Base(dir), dir)
	folder := "expected a readable file at " + dir + "/key, found a folder"
	for spec, want := range map[string][3]string{
		onKraken:                  {"kraken", "private-key", missing},
		uniswap("rpcURL: $(rpc)"): {"uniswapV2", "password", folder},
	} {
		expect(t, "error", fmt.Sprint(configtest.New(t, m, spec).CheckFiles()), fmt.Sprintf(
			"spec.venue.%[2]s.secretRef: expected a file that others cannot read or write, "+
				"found mode 0644 of %[1]s/%[3]s: run chmod o= %[1]s/%[3]s\n"+
				"spec.venue.%[2]s.secretRef: %[4]s", dir, want[0], want[1], want[2]))
	}
}

// TestCredentialThatItsOwnerDoesNotAllowThereIsRefusedBeforeTheStart, by taud check and in a pod.
func TestCredentialThatItsOwnerDoesNotAllowThereIsRefusedBeforeTheStart(t *testing.T) {
	wallet := map[string]string{
		"allowed-hosts":        "node.example",
		"allowed-chain":        "1",
		"allowed-router":       "0x1111111111111111111111111111111111111111",
		"max-order":            "1000 0x3333333333333333333333333333333333333333",
		"token-decimals":       "6 0x3333333333333333333333333333333333333333",
		"allowed-markets":      "0x2222222222222222222222222222222222222222/0x3333333333333333333333333333333333333333",
		"allowed-burn-address": "0x000000000000000000000000000000000000dEaD",
	}
	without := func(name string) map[string]string {
		m := maps.Clone(wallet)
		delete(m, name)
		return m
	}
	burn := func(to string) string { return uniswap("burnAddress: '"+to+"'") + "economics: {burnShareBps: 1000}" }
	const onBinance = live + "market: ETH/USDT\nvenue: {binance: {secretRef: {name: account}}}\n"
	der, err := x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	privateKey := func(kind string) map[string]string {
		return map[string]string{"private-key": string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))}
	}
	for name, test := range map[string]struct {
		src    string
		limits map[string]string
		want   []string // each a part of a line of its own
	}{
		"kraken, and nothing said": {onKraken, nil, nil},
		"kraken elsewhere, and nothing said": {kraken("url: 'https://kraken.evil.example'"), nil,
			[]string{
				"api-key: expected kraken.evil.example in allowed-hosts",
				"private-key: expected kraken.evil.example",
			}},
		"kraken elsewhere, as its owner wants": {kraken("url: 'https://kraken.example'"),
			map[string]string{"allowed-hosts": "kraken.example"}, nil},
		"binance with an Ed25519 key": {onBinance, privateKey("PRIVATE KEY"), nil},
		"binance with an RSA key": {onBinance, privateKey("RSA PRIVATE KEY"),
			[]string{"found an RSA key, which is not supported"}},
		"kraken with limits": {onKraken, map[string]string{"allowed-markets": "ETH/USD", "max-order": "0 USD"},
			nil},
		"kraken with an amount in no market": {onKraken, map[string]string{"max-order": "100 USD"},
			[]string{"expected ETH/USD in allowed-markets"}},
		"kraken with an amount of another asset": {onKraken, map[string]string{
			"allowed-markets": "ETH/USD",
			"max-daily-buys":  "100 EUR",
		},
			[]string{"expected an amount of USD in max-daily-buys"}},
		"kraken with a wallet's limit": {onKraken, map[string]string{"allowed-chain": "1"},
			[]string{"this venue cannot enforce it"}},
		"a wallet without markets": {onUniswap, without("allowed-markets"),
			[]string{"in allowed-markets next to it, found no such file"}},
		"a wallet as its owner wants":       {onUniswap, wallet, nil},
		"a wallet of which nothing is said": {onUniswap, nil, []string{"expected node.example in allowed-hosts"}},
		"a wallet with another node": {strings.Replace(onUniswap, "node.example", "evil.example", 1), wallet,
			[]string{"expected evil.example in allowed-hosts"}},
		"a wallet on another chain": {uniswap("chainID: 5"), wallet,
			[]string{"expected 5 in allowed-chain"}},
		"a wallet without a most for an order": {onUniswap, without("max-order"),
			[]string{"in max-order next to it, found no such file"}},
		"a wallet without decimals": {onUniswap, without("token-decimals"),
			[]string{"token-decimals: expected the quote token's decimals"}},
		"a wallet that burns elsewhere": {burn("0x6666666666666666666666666666666666666666"), wallet,
			[]string{"expected 0x6666666666666666666666666666666666666666 in allowed-burn-address"}},
		"a wallet that burns nothing, and may not": {onUniswap, without("allowed-burn-address"), nil},
		"a wallet that burns as its owner wants":   {burn("0x000000000000000000000000000000000000dead"), wallet, nil},
	} {
		t.Run(name, func(t *testing.T) {
			m := config.Machine{SecretsDir: t.TempDir()}
			dir := filepath.Join(m.SecretsDir, "account")
			for _, name := range []string{"api-key", "private-key", "key"} {
				write(t, filepath.Join(dir, name), "a2V5")
			}
			for name, text := range test.limits {
				write(t, filepath.Join(dir, name), text)
			}
			c := configtest.New(t, m, test.src)
			found := strings.Split(fmt.Sprint(c.CheckFiles()), "\n")
			if test.want == nil {
				test.want = []string{"<nil>"}
			}
			for i, want := range test.want {
				if len(found) != len(test.want) || !strings.Contains(found[i], want) {
					t.Fatalf("expected a line with each of %q, found %q", test.want, found)
				}
			}
		})
	}
}
