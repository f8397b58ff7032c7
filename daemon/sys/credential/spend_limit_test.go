package credential_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func wantError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: expected %q, found %v", what, want, err)
	}
}

func TestBuyNeedsItsMarketAndAnAmountOfItsAsset(t *testing.T) {
	for _, c := range []struct{ name, markets, most, market, cost, want string }{
		{"at the limit", "ETH/USD", "1000 USD", "ETH/USD", "1000", ""},
		{"above it", "ETH/USD", "1000 USD", "ETH/USD", "1000.000000001", "at least 1000.000000001 USD in max-order"},
		{"base and quote swapped", "ETH/USD", "5000 USD", "USD/ETH", "9", "expected USD/ETH in allowed-markets"},
		{"the editor's own token", "ETH/USD", "5000 USD", "EVIL/USD", "9", "expected EVIL/USD in allowed-markets"},
		{"another asset's amount", "ETH/USD ETH/BTC", "5000 USD", "ETH/BTC", "9",
			"expected an amount of BTC in max-order"},
		{"an amount for each asset", "ETH/USD ETH/BTC", "5000 USD, 0.1 btc", "ETH/BTC", "9",
			"at least 9 BTC in max-order"},
		{"an amount without an asset", "ETH/USD", "5000", "ETH/USD", "9", "each followed by its asset"},
		{"no amount", "ETH/USD", "all USD", "ETH/USD", "9", "each followed by its asset"},
		{"a negative amount", "ETH/USD", "-0.000000001 USD", "ETH/USD", "9", "amounts of at least 0"},
		{"two amounts", "ETH/USD", "1 USD 20 USD", "ETH/USD", "9", "found several"},
		{"an empty limit", "ETH/USD", " ", "ETH/USD", "9", "expected an amount of USD"},
		{"zero allows the start", "ETH/USD", "0 USD", "ETH/USD", "0", ""},
	} {
		key := secretWith(t, map[string]string{credential.AllowedMarkets: c.markets, credential.MaxOrder: c.most})
		wantError(t, c.name, credential.SpendLimit{Key: key, Market: c.market}.Allow(fixed.MustParse(c.cost)), c.want)
	}
}

func TestDaysBuysAreCountedAcrossRestarts(t *testing.T) {
	key := secretWith(t, map[string]string{
		credential.AllowedMarkets: "ETH/USD BTC/USD",
		credential.MaxDailyBuys:   "100 USD",
	})
	journal := filepath.Join(t.TempDir(), "buys.json")
	noon := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	spend := func(hours int, market, id, cost string) error {
		b := credential.SpendLimit{Key: key, Market: market, Journal: journal} // it keeps nothing in memory
		return b.Spend(noon.Add(time.Duration(hours)*time.Hour), credential.Buy{ID: id, Cost: fixed.MustParse(cost)})
	}
	wantError(t, "the first buy", spend(0, "ETH/USD", "a", "60"), "")
	wantError(t, "the same order again", spend(0, "ETH/USD", "a", "60"), "")
	wantError(t, "too much", spend(1, "ETH/USD", "b", "41"), "at least 101 USD in max-daily-buys")
	wantError(t, "in another market", spend(1, "BTC/USD", "c", "41"), "at least 101 USD in max-daily-buys")
	wantError(t, "the rest", spend(11, "ETH/USD", "d", "40"), "")
	wantError(t, "with the clock set back", spend(-24, "ETH/USD", "e", "1"), "in max-daily-buys")
	wantError(t, "the next day", spend(12, "ETH/USD", "f", "100"), "")
	if err := os.WriteFile(journal, []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantError(t, "a damaged journal", spend(48, "ETH/USD", "g", "1"), "is damaged")
	journal = filepath.Join(t.TempDir(), "missing", "buys.json")
	wantError(t, "a journal that cannot be written", spend(48, "ETH/USD", "h", "1"), "recording the buy")
}

// FuzzTheHostAllowedIsTheHostDialled gives each URL that a credential is released for to net/http.
func FuzzTheHostAllowedIsTheHostDialled(f *testing.F) {
	for _, address := range []string{
		"https://api.kraken.com/0", "https://API.Kraken.com:444", "https://node.example:8545/$(token)",
		"https://node.example/$(token)", "https://ap\u0130.kraken.com/$(token)", "https://ap%C4%B0.kraken.com",
		"https://api.\u212araken.com", "https://api.kraken.com.", "https://api.kraken.com@evil.example",
		"https://api.kraken.com:1@evil.example/$(token)", "https://evil.example#@api.kraken.com",
		"https://api.kraken.com\\@evil.example", "https://[node.example:8545]", "http://[::1]:1/?k=$(token)",
		"https://[::1%25eth0]",
	} {
		f.Add(address)
	}
	dir := f.TempDir()
	for name, text := range map[string]string{
		"token":                 "@evil.example/",
		credential.AllowedHosts: "api.kraken.com node.example:8545 ::1",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			f.Fatal(err)
		}
	}
	f.Fuzz(func(t *testing.T, address string) {
		var released []string
		if _, err := credential.Dir(dir).File("token").For(address); err == nil {
			released = append(released, address)
		}
		if expanded, _, err := credential.Dir(dir).Request(address, map[string]string{"Key": "$(token)"}); err == nil {
			released = append(released, expanded.Reveal())
		}
		transport := &http.Transport{DialContext: func(_ context.Context, _, dialled string) (net.Conn, error) {
			host, port, _ := net.SplitHostPort(dialled)
			if host = strings.ToLower(host); host != "api.kraken.com" && host != "::1" &&
				(host != "node.example" || port != "8545") {
				t.Errorf("%q: expected an allowed host to be dialled, found %q", address, dialled)
			}
			return nil, errors.New("no network")
		}}
		for _, to := range released {
			if response, err := (&http.Client{Transport: transport}).Get(to); err == nil {
				response.Body.Close()
			}
		}
	})
}

func TestAgentsOfAKeyCountTogether(t *testing.T) {
	key := secretWith(t, map[string]string{credential.AllowedMarkets: "ETH/USD", credential.MaxDailyBuys: "100 USD"})
	b := credential.SpendLimit{Key: key, Market: "ETH/USD", Journal: filepath.Join(t.TempDir(), "buys.json")}
	synctest.Test(t, func(t *testing.T) {
		var allowed atomic.Int64
		var agents sync.WaitGroup
		for _, id := range strings.Fields("a b c d e f g h") {
			agents.Go(func() {
				if b.Spend(time.Now(), credential.Buy{ID: id, Cost: 30 * fixed.One}) == nil {
					allowed.Add(1)
				}
			})
		}
		agents.Wait()
		if allowed.Load() != 3 {
			t.Errorf("expected 3 buys of 30 within 100, found %d", allowed.Load())
		}

		hung, err := os.Open(b.Journal + ".lock")
		wantError(t, "opening the lock", err, "")
		wantError(t, "taking it", syscall.Flock(int(hung.Fd()), syscall.LOCK_EX), "")
		rest := credential.Buy{ID: "rest", Cost: 10 * fixed.One}
		wantError(t, "while another agent hangs", b.Spend(time.Now(), rest), "still locked after 2s")
		wantError(t, "releasing it", hung.Close(), "")
		wantError(t, "afterwards", b.Spend(time.Now(), rest), "")
	})
}
