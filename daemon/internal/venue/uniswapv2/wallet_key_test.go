package uniswapv2

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/keystore"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/google/uuid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/evm"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestKeysAreReadFromFilesAndNeverShown(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) credential.File {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return credential.File(file)
	}
	write(credential.AllowedHosts, "node.example")
	none := credential.File(filepath.Join(dir, "none"))
	account := testKey.Address()
	digits := strings.Repeat("46", 32)
	theirs, err := crypto.HexToECDSA(digits)
	if err != nil {
		t.Fatal(err)
	}
	encrypted, err := keystore.EncryptKey(&keystore.Key{Id: uuid.UUID{1}, Address: account, PrivateKey: theirs},
		"correct horse", keystore.LightScryptN, keystore.LightScryptP)
	if err != nil {
		t.Fatal(err)
	}
	store := write("store", string(encrypted)+"\n")
	password := write("password", "correct horse\n")
	for _, c := range []struct {
		name           string
		file, password credential.File
		account        common.Address
		want           string // of an error; empty for none
	}{
		{"hex", write("hex", digits), "", account, ""},
		{"hex with a prefix and a line's end", write("0x", "0x"+digits+"\r\n"), "", account, ""},
		{"a keystore", store, password, account, ""},
		{"a keystore without a password", store, "", account, "needs a password file; none is configured"},
		{"a keystore with another password", store, write("wrong", "battery staple"), account, "is not the keystore's"},
		{"a keystore whose password is not there", store, none, account, "the keystore's password: " + string(none) +
			": expected a readable file"},
		{"another account's key", write("other", digits), "", common.HexToAddress("0x1"),
			"expected the key of account 0x0000000000000000000000000000000000000001, found that of " + account.Hex()},
		{"a digit too few", write("short", digits[1:]), "", account,
			"expected a private key of 64 hex digits, or a keystore file, found neither"},
		{"no hex", write("words", strings.Repeat("g", 64)), "", account, "found neither"},
		{"zero is no key", write("zero", strings.Repeat("0", 64)), "", account, "found neither"},
		{"half a keystore", write("half", string(encrypted[:len(encrypted)/2])), password, account,
			"found one that cannot be read"},
		{"a keystore of version 1", write("old", `{"version":"1","crypto":{}}`), password, account,
			"geth account update rewrites"},
		{"nothing", write("empty", ""), "", account, "found neither"},
		{"no file", none, "", account, "expected a readable file"},
		{"a file far too long", write("long", strings.Repeat("0", 64<<10+1)), "", account, "at most 64 KiB"},
	} {
		t.Run(c.name, func(t *testing.T) {
			key, err := readKey("https://node.example/v3/x", c.file, c.password, c.account)
			switch {
			case c.want == "" && (err != nil || key.Address() != account):
				t.Fatalf("found %v", err)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Fatalf("expected %q, found %v", c.want, err)
			}
			if _, err := readKey("https://evil.example", c.file, c.password, c.account); !errors.As(err,
				new(*credential.DeniedError)) {
				t.Errorf("expected no key for a node that its owner does not allow, found %v", err)
			}
			if err != nil {
				for _, secret := range []string{digits, digits[1:], "correct horse", "battery staple"} {
					if strings.Contains(err.Error(), secret) {
						t.Fatalf("a secret in %v", err)
					}
				}
			}
		})
	}
}

// TestOrderIsSubmittedOnlyAsTheKeysOwnerAllows: an editor of a TauDaemon can name any router
// and burn address, and any quantity.
func TestOrderIsSubmittedOnlyAsTheKeysOwnerAllows(t *testing.T) {
	dir := t.TempDir()
	m := testMarket(18, 6)
	for name, text := range map[string]string{
		"key": strings.Repeat("46", 32), credential.AllowedHosts: "127.0.0.1", credential.AllowedChain: "1",
		credential.AllowedRouter: m.router.Hex(), credential.AllowedBurnAddress: m.burnTo.Hex(),
		credential.AllowedMarkets: m.base.Hex() + "/" + m.quote.Hex(), credential.MaxOrder: "3000 " + m.quote.Hex(),
		credential.MaxDailyBuys: "3500 " + m.quote.Hex(), credential.TokenDecimals: "6 " + m.quote.Hex(),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	requests := 0
	node := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests++ }))
	t.Cleanup(node.Close)
	for _, c := range []struct {
		name       string
		side       core.Side
		qty, limit string
		change     func(*market)
		want       string // of a denial; empty if the order is submitted
	}{
		{"a buy", core.Buy, "1", "2000", nil, ""},
		{"a buy of more than an order may take", core.Buy, "2", "2000", nil, "in max-order"},
		{"a second buy, of more than the day has left", core.Buy, "0.9", "2000", nil, "in max-daily-buys"},
		{"a buy with base and quote swapped", core.Buy, "1", "9", func(m *market) { m.base, m.quote = m.quote, m.base },
			"in allowed-markets"},
		{"a buy on a node that overstates decimals", core.Buy, "1", "9", func(m *market) { m.quoteDecimals = 12 },
			"the node reports 12"},
		{"a burn on that node", core.Burn, "10", "0", func(m *market) { m.quoteDecimals = 12 }, "the node reports 12"},
		{"a sale on that node", core.Sell, "1", "9", func(m *market) { m.quoteDecimals = 12 }, ""},
		{"a buy of the editor's token", core.Buy, "1", "9", func(m *market) { m.base = common.Address{6} },
			"in allowed-markets"},
		{"a sale in a market that is no longer allowed", core.Sell, "1", "9",
			func(m *market) { m.base = common.Address{6} }, ""},
		{"a sale of more than that", core.Sell, "2", "2000", nil, ""},
		{"a burn", core.Burn, "10", "0", nil, ""},
		{"a burn of more than an order may take", core.Burn, "3001", "0", nil, "in max-order"},
		{"a burn to another address", core.Burn, "10", "0", func(m *market) { m.burnTo = &common.Address{6} },
			"in allowed-burn-address"},
		{"a burn by the token itself", core.Burn, "10", "0", func(m *market) { m.burnTo = nil },
			"expected " + m.quote.Hex() + " in allowed-burn-address"},
		{"a sale through another router", core.Sell, "1", "2000", func(m *market) { m.router = common.Address{6} },
			"in allowed-router"},
	} {
		t.Run(c.name, func(t *testing.T) {
			market := *m
			if c.change != nil {
				c.change(&market)
			}
			o := order(&market, c.side, c.qty, c.limit)
			o.ID = c.name
			tx, err := market.build(o, testKey)
			if err != nil {
				t.Fatal(err)
			}
			client, err := evm.Dial(node.URL, "")
			if err != nil {
				t.Fatal(err)
			}
			v := &Venue{
				config: Config{RPCURL: node.URL, ChainID: 1, KeyFile: credential.File(filepath.Join(dir, "key")),
					BuysFile: filepath.Join(dir, "buys.json"), Now: func() time.Time { return time.Unix(0, 0) }},
				market: market,
				client: client,
			}
			before := requests
			a := v.send(t.Context(), o, tx)
			if c.want == "" && requests == before {
				t.Errorf("expected it to be submitted, found %+v", a)
			}
			if c.want != "" && (requests != before || a.Result != core.Rejected || !strings.HasPrefix(a.Reason,
				"not sent: ") || !strings.Contains(a.Reason, c.want)) {
				t.Errorf("expected nothing to be sent for %q, found %+v after %d requests", c.want, a, requests-before)
			}
		})
	}
}
