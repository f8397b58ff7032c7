package kraken

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// official is the exchange's own interface, where keys may go without a word of their owner.
const official = "https://" + config.KrakenHost

// TestRequestIsSignedAsTheExchangesOwnExample: key, nonce, form and signature are those of the
// exchange's guide to authentication.
func TestRequestIsSignedAsTheExchangesOwnExample(t *testing.T) {
	dir := t.TempDir()
	put(t, dir+"/key", "public")
	put(t, dir+"/secret", "kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd3pd5nE9qa99HAZtuZuj6F1huXg==\n")
	c, err := readCredentials(official, credential.File(dir+"/key"), credential.File(dir+"/secret"))
	if err != nil {
		t.Fatal(err)
	}
	const nonce = "1616492376594"
	found := c.sign("/0/private/AddOrder", nonce,
		"nonce="+nonce+"&ordertype=limit&pair=XBTUSD&price=37500&type=buy&volume=1.25")
	want := "4/dpxb3iT4tp/ZCVEwSnEsLxx0bqyhLpdfOpc6fn7OR8+UClSV5n9E6aSS8MPtnRfp32bAb0nmbRn6H8ndwLUQ=="
	if found != want {
		t.Errorf("expected %s, found %s", want, found)
	}
}

func TestBadCredentialsAreRefusedWithTheirFileAndWithoutTheirContent(t *testing.T) {
	dir := t.TempDir()
	good := func(name, text string) credential.File {
		put(t, filepath.Join(dir, name), text)
		return credential.File(filepath.Join(dir, name))
	}
	none := credential.File(dir + "/none")
	key := good("key", "KEY")
	secret := good("secret", "c2VjcmV0")
	for name, test := range map[string]struct {
		key, secret credential.File
		want        string
	}{
		"no key file":    {none, secret, dir + "/none: expected a readable file: no such file or directory"},
		"no secret file": {key, none, dir + "/none: expected a readable file: no such file or directory"},
		"a folder":       {credential.File(dir), secret, dir + ": expected a readable file: is a directory"},
		"an empty key": {good("empty", " \n"), secret, dir +
			"/empty: expected one line of printable characters, found no text"},
		"two lines": {good("two", "SECRET-1\nSECRET-2"), secret, dir +
			"/two: expected one line of printable characters, found a text of another form"},
		"a key too long": {good("long", strings.Repeat("SECRET", 20_000)), secret, dir +
			"/long is too large: expected at most 64 KiB, found 117 KiB; check that it is the right file"},
		"a secret of no base64": {key, good("plain", "SECRET!"),
			dir + "/plain: expected a private key in base64, found something else"},
	} {
		t.Run(name, func(t *testing.T) {
			c, err := readCredentials(official, test.key, test.secret)
			if err == nil || err.Error() != test.want || strings.Contains(err.Error(), "SECRET") {
				t.Errorf("expected %q, found %v", test.want, err)
			}
			if c.key.Reveal() != "" || c.private.Reveal() != nil {
				t.Error("expected no credentials with an error")
			}
		})
	}
	c, err := readCredentials(official, key, secret)
	if err != nil {
		t.Fatal(err)
	}
	if shown := fmt.Sprintf("%v %+v %#v %s %q",
		c, c, c, any(c), any(c)); strings.Contains(shown, "KEY") || strings.Contains(shown, "secret") ||
		strings.Contains(shown, "115 101") || strings.Contains(shown, "0x73, 0x65") {
		t.Errorf("credentials print as %s", shown)
	}
}

func TestNoncesOnlyRise(t *testing.T) {
	var n nonces
	at := time.UnixMilli(1_700_000_000_000)
	for i, test := range []struct {
		now  time.Time
		want int64
	}{
		{at, 1_700_000_000_000}, {at, 1_700_000_000_001}, {at.Add(-time.Hour), 1_700_000_000_002},
		{at.Add(time.Second), 1_700_000_001_000},
	} {
		if got := n.next(test.now); got != test.want {
			t.Errorf("nonce %d: expected %d, found %d", i, test.want, got)
		}
	}
}

func put[S ~string](t *testing.T, path S, text string) {
	t.Helper()
	if err := os.WriteFile(string(path), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestKeyGoesNoFurtherThanItsOwnerAllows: whoever may edit a TauDaemon can name any URL, and any
// Secret.
func TestKeyGoesNoFurtherThanItsOwnerAllows(t *testing.T) {
	m := newMarket(t, nil)
	limits := filepath.Join(filepath.Dir(string(m.config.KeyFile)), credential.AllowedHosts)
	put(t, limits, "api.kraken.com") // while the daemon runs
	before := len(m.server.Log())
	if got := m.do(m.order(core.Buy, "0.01", "2005")); got.Result != core.Rejected || !strings.Contains(got.Reason,
		"not sent: ") || !strings.Contains(got.Reason, "allowed-hosts") {
		t.Errorf("expected an order that is not sent, found %+v", got)
	}
	if err := os.Remove(limits); err != nil {
		t.Fatal(err)
	}
	got := m.venue.Account(m.ctx())
	if !strings.Contains(got.Err, "expected 127.0.0.1 in allowed-hosts next to it, found no such file") {
		t.Errorf("expected no balances, found %+v", got)
	}
	if _, err := New(m.config, m.clock.Machine()); !errors.As(err, new(*credential.DeniedError)) {
		t.Errorf("expected no start, found %v", err)
	}
	if calls := m.server.Log()[before:]; len(calls) != 0 {
		t.Errorf("expected no signed request, found %v", calls)
	}
}
