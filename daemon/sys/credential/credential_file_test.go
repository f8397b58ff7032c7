package credential_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const secret = "s3cr3t-and-printable"

// secretWith makes a folder with a credential and these limits next to it, as a Secret is mounted.
func secretWith(t *testing.T, limits map[string]string) credential.File {
	t.Helper()
	dir := t.TempDir()
	write(t, dir, "token", secret+"\n")
	for name, text := range limits {
		write(t, dir, name, text)
	}
	return credential.File(filepath.Join(dir, "token"))
}

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestCredentialIsGivenOutOnlyForAHostThatItsOwnerAllows(t *testing.T) {
	const noFile = "-"
	for _, c := range []struct {
		name, hosts, address string
		usual                []string
		want                 string // of the error; empty if the credential is given out
	}{
		{"an allowed host", "api.example", "https://api.example/0/x?y=z", nil, ""},
		{"one of several, in other letters", "a.example\nAPI.example, b.example\n", "https://api.EXAMPLE", nil, ""},
		{"any port of a host", "api.example", "https://api.example:8443", nil, ""},
		{"the port that is named", "api.example:8443", "https://api.example:8443", nil, ""},
		{"another port than the one that is named", "api.example:8443", "https://api.example:9443", nil,
			"expected api.example in allowed-hosts next to it, found it without"},
		{"another host", "api.example", "https://evil.example", nil,
			"expected evil.example in allowed-hosts next to it, found it without"},
		{"a host that only ends as the allowed one", "api.example", "https://evilapi.example", nil,
			"expected evilapi.example"},
		{"a host below the allowed one", "api.example", "https://evil.api.example", nil, "expected evil.api.example"},
		{"the allowed host as the URL's user", "api.example", "https://api.example@evil.example", nil,
			"expected evil.example"},
		{"no word of the owner", noFile, "https://api.example", nil,
			"expected api.example in allowed-hosts next to it, found no such file"},
		{"an owner who allows nothing", "", "https://api.example", nil, "expected api.example in allowed-hosts"},
		{"the usual host without a word of the owner", noFile, "https://usual.example", []string{"usual.example"}, ""},
		{"another than the usual host", noFile, "https://evil.example", []string{"usual.example"},
			"expected evil.example in allowed-hosts next to it, found no such file"},
		{"the usual host that the owner does not name", "api.example", "https://usual.example",
			[]string{"usual.example"}, "expected usual.example"},
		{"an allowed host without TLS", "api.example", "http://api.example", nil,
			"expected an https URL (http on this machine only)"},
		{"this machine", "127.0.0.1", "http://127.0.0.1:4711/x", nil, ""},
		{"this machine, by its IPv6 address and a port", "[::1]:4711", "http://[::1]:4711", nil, ""},
		{"this machine without a word of the owner", noFile, "http://127.0.0.1:4711", []string{"usual.example"},
			"expected 127.0.0.1 in allowed-hosts"},
		{"a URL in place of a host", "https://api.example/", "https://api.example", nil,
			"expected hosts such as api.kraken.com, without https:// and path, found another text as number 1"},
		{"no URL", "api.example", "api.example", nil, "expected an https URL"},
	} {
		t.Run(c.name, func(t *testing.T) {
			limits := map[string]string{credential.AllowedHosts: c.hosts}
			if c.hosts == noFile {
				limits = nil
			}
			f := secretWith(t, limits)
			token, err := f.Token(c.address, c.usual...)
			text := token.Reveal()
			switch {
			case c.want == "" && (err != nil || text != secret):
				t.Errorf("expected the credential, found %q, %v", text, err)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want) || text != ""):
				t.Errorf("expected an error with %q and no credential, found %q, %v", c.want, text, err)
			case err != nil && strings.Contains(err.Error(), secret):
				t.Errorf("the credential is in %v", err)
			}
		})
	}
}

func TestReplacedLimitCountsAtOnce(t *testing.T) {
	f := secretWith(t, map[string]string{credential.AllowedHosts: "old.example"})
	if _, err := f.Token("https://old.example"); err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Dir(string(f)), credential.AllowedHosts, "new.example")
	var denied *credential.DeniedError
	if _, err := f.Token("https://old.example"); !errors.As(err, &denied) {
		t.Errorf("expected the old host to be refused, found %v", err)
	}
	if _, err := f.Token("https://new.example"); err != nil {
		t.Errorf("expected the new host to be allowed, found %v", err)
	}
}

func TestURLInAFileIsACredentialToo(t *testing.T) {
	f := secretWith(t, map[string]string{credential.AllowedHosts: "node.example"})
	for text, want := range map[string]string{
		"https://node.example/v3/" + secret: "",
		"https://evil.example/v3/" + secret: "in allowed-hosts next to it",
		"http://node.example/v3/" + secret:  "expected an https URL",
		secret:                              "expected an https URL",
	} {
		write(t, filepath.Dir(string(f)), "token", text)
		_, err := credential.Dir(filepath.Dir(string(f))).URL("$(token)")
		if (err == nil) != (want == "") ||
			err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret)) {
			t.Errorf("%s: expected %q, found %v", text, want, err)
		}
	}
}

func TestAccountsKeySignsOnlyWhatItsOwnerAllows(t *testing.T) {
	const (
		router = "0x7a250d5630B4cF539739dF2C5dAcb4c659F2488D"
		dead   = "0x000000000000000000000000000000000000dEaD"
		evil   = "0x6666666666666666666666666666666666666666"
	)
	owners := map[string]string{
		credential.AllowedChain:       "1",
		credential.AllowedRouter:      strings.ToLower(router),
		credential.AllowedBurnAddress: dead,
	}
	swap := credential.Transaction{ChainID: 1, Router: router}
	burn := credential.Transaction{ChainID: 1, BurnTo: dead}
	for _, c := range []struct {
		name   string
		ask    credential.Transaction
		change func(*credential.Transaction)
		limits map[string]string // in addition to the owner's; "-" for none
		want   string
	}{
		{"a buy within all limits", swap, nil, nil, ""},
		{"a burn within all limits", burn, nil, nil, ""},
		{"another chain", swap, func(t *credential.Transaction) { t.ChainID = 137 }, nil,
			"expected 137 in allowed-chain"},
		{"another router", swap, func(t *credential.Transaction) { t.Router = evil }, nil,
			"expected " + evil + " in allowed-router"},
		{"another burn address", burn, func(t *credential.Transaction) { t.BurnTo = evil }, nil,
			"expected " + evil + " in allowed-burn-address"},
		{"a burn to the router", burn, func(t *credential.Transaction) { t.BurnTo = router }, nil,
			"in allowed-burn-address"},
		{"no chain", swap, nil, map[string]string{credential.AllowedChain: "-"}, "found no such file"},
		{"no router", swap, nil, map[string]string{credential.AllowedRouter: "-"}, "found no such file"},
		{"no burn address", burn, nil, map[string]string{credential.AllowedBurnAddress: "-"}, "found no such file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			limits := map[string]string{}
			for _, from := range []map[string]string{owners, c.limits} {
				for name, text := range from {
					limits[name] = text
					if text == "-" {
						delete(limits, name)
					}
				}
			}
			if c.change != nil {
				c.change(&c.ask)
			}
			err := secretWith(t, limits).Sign(c.ask)
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("expected %q, found %v", c.want, err)
			}
		})
	}
}

func TestTermsShowWhereACredentialMayGo(t *testing.T) {
	for _, c := range []struct {
		name   string
		limits map[string]string
		usual  []string
		want   string
	}{
		{"an exchange's key without a word of its owner", nil, []string{"api.kraken.com"}, "may go to api.kraken.com"},
		{"a token without one", nil, nil, "may go nowhere: allowed-hosts is missing next to it"},
		{"a wallet", map[string]string{
			credential.AllowedHosts: "node.example",
			credential.AllowedChain: "1 10",
			credential.MaxOrder:     "1000 USD",
		},
			nil,
			"may go to node.example; allowed-chain 1, 10; max-order 1000 USD"},
	} {
		if found := secretWith(t, c.limits).Terms("may go to", c.usual...); found != c.want {
			t.Errorf("%s: expected %q, found %q", c.name, c.want, found)
		}
	}
}
