package credential_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// onDiskAndPiped returns the same Secret as a folder, and as taud check gets it from its standard input.
func onDiskAndPiped(t *testing.T, entries map[string]string) []credential.Dir {
	t.Helper()
	piped := credential.Dir(t.TempDir())
	piped.Provide(entries)
	return []credential.Dir{mounted(t, entries), piped}
}

func allowFifty(d credential.Dir) error {
	return credential.SpendLimit{Key: d.File(credential.APIKey), Market: "ETH/USD"}.Allow(50 * fixed.One)
}

func TestMisnamedLimitBlocksBuysButNotTheKey(t *testing.T) {
	meant := map[string]string{
		"Max-Order": "max-order", "max order": "max-order", "max-ordr.txt": "max-order", "max.order": "max-order",
		"max-order ": "max-order", "max-order.bak": "max-order", "max-daily": "max-daily-buys",
		"allowed-markets.rtf": "allowed-markets", "allowed_hosts": "allowed-hosts",
		"max-order.txt": "max-order", "MAX_ORDER": "max-order", "maxOrder": "max-order", "max-orders": "max-order",
		"max_daily_buys": "max-daily-buys", "maxDailyBuys": "max-daily-buys", "allowed-market": "allowed-markets",
	}
	for name, limit := range meant {
		for _, d := range onDiskAndPiped(t, map[string]string{credential.APIKey: "KEY", name: "0 USD"}) {
			if err, want := allowFifty(d), name+": expected the name "+limit; !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("want %q, got %v", want, err)
			}
			if _, err := d.File(credential.APIKey).Token("https://api.example", "api.example"); err != nil {
				t.Errorf("%s: want a key that can sell, got %v", name, err)
			}
		}
	}
}

func TestLimitsAreReadAsEditorsSaveThem(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"max-order", "\xef\xbb\xbf50 USD\r\n", "<nil>"},
		{"max-order", "\xff\xfe5\x000\x00 \x00U\x00S\x00D\x00", "<nil>"},
		{"max-order", "\xef\xbb\xbf49 USD", "expected at least 50 USD"},
		{"max-order", "50\u00a0USD", "<nil>"},
		{"max-order", "50\u200b USD", "an invisible character (U+200B) at character 3"},
		{"max-order", "1,500,250 USD", "each followed by its asset"},
		{"allowed-markets", "ETH/USD\u200b", "an invisible character (U+200B) at character 8"},
		{"max-order.txt", "1 USD", "<nil>"}, // The key has its limit, and Unused names this entry.
		{"max-order~", "1 USD", "<nil>"},
		{".max-order.swp", "", "<nil>"},
		{"token", "", "<nil>"},
		{"token-pyth", "", "<nil>"},
		{"allowed-inbox", "", "<nil>"},
		{"allowed-ips", "", "<nil>"},
		{"README.md", "", "<nil>"},
		{"_raw", "", "<nil>"},
	} {
		entries := map[string]string{credential.AllowedMarkets: "ETH/USD", credential.MaxOrder: "50 USD"}
		maps.Copy(entries, map[string]string{c.name: c.text})
		for _, d := range onDiskAndPiped(t, entries) {
			if err := allowFifty(d); !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%s with %q: want %q, got %v", c.name, c.text, c.want, err)
			}
		}
	}
}

func TestLimitBehindABrokenLinkBlocksBuys(t *testing.T) {
	d := mounted(t, nil)
	if err := os.Symlink("gone", string(d.File(credential.MaxOrder))); err != nil {
		t.Fatal(err)
	}
	if err := allowFifty(d); !strings.Contains(fmt.Sprint(err), "found a broken link") {
		t.Errorf("want a broken link, got %v", err)
	}
}

func TestMisnamedOptionalEntryOfAnArchiveIsRefused(t *testing.T) {
	_, err := mounted(t, map[string]string{"session_token": "T"}).ArchiveKey(credential.SessionToken)
	if want := "session_token: expected the name session-token"; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("want %q, got %v", want, err)
	}
}

func TestPodFindsAMisnamedLimitInTheWholeSecret(t *testing.T) {
	for name, want := range map[string]string{
		"Max-Order":     "Max-Order: expected the name max-order",
		"max_order.txt": "max_order.txt: expected the name max-order",
		"max-order":     "<nil>", // The kubelet has yet to update the other folder.
		"rotated-at":    "<nil>",
	} {
		whole := onDiskAndPiped(t, map[string]string{credential.APIKey: "KEY", name: "0 USD"})[0]
		t.Setenv(credential.EnvWholeSecret, string(whole))
		asked := onDiskAndPiped(t, map[string]string{credential.APIKey: "KEY"})[0]
		if err := allowFifty(asked); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: want %q, got %v", name, want, err)
		}
	}
}

func TestUnusedListsEveryEntryWithoutAnEffect(t *testing.T) {
	want := []string{".max-order", "KRAKEN_MAX_ORDER", "max-buy", "max-order.txt", "max–order"}
	entries := map[string]string{credential.APIKey: "KEY", credential.MaxOrder: "50 USD"}
	for _, name := range want {
		entries[name] = "50 USD"
	}
	for _, d := range onDiskAndPiped(t, entries) {
		if got, err := d.File(credential.APIKey).Unused(credential.APIKey); err != nil || !slices.Equal(got, want) {
			t.Errorf("want %q, got %q and %v", want, got, err)
		}
	}
}

func TestUnusedListsALimitOneFolderTooHigh(t *testing.T) {
	secrets := t.TempDir()
	if err := os.WriteFile(filepath.Join(secrets, credential.MaxOrder), []byte("50 USD"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := credential.Dir(filepath.Join(secrets, "kraken")).File(credential.APIKey).Unused()
	if want := []string{"../max-order"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("want %q, got %q and %v", want, got, err)
	}
}
