package credential_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// mounted returns the folder of a Secret with these keys.
func mounted(t *testing.T, keys map[string]string) credential.Dir {
	t.Helper()
	dir := t.TempDir()
	for name, text := range keys {
		write(t, dir, name, text)
	}
	return credential.Dir(dir)
}

func TestKeyIsInsertedWhereTheConfigurationAsksForIt(t *testing.T) {
	d := mounted(t, map[string]string{
		credential.AllowedHosts: "api.example",
		"token":                 "a+b/c&d\n",
		"project":               "0123",
		"rpc-url":               "https://api.example/v3/0123",
	})
	for text, want := range map[string]string{
		"https://any.example/price":                     "https://any.example/price",
		"http://any.example/price?x=1":                  "http://any.example/price?x=1",
		"https://api.example/v3/$(project)":             "https://api.example/v3/0123",
		"https://api.example/$(project)/x?key=$(token)": "https://api.example/0123/x?key=a%2Bb%2Fc%26d",
		"https://api.example?key=$(token)":              "https://api.example?key=a%2Bb%2Fc%26d",
		"https://api.example/$(token)":                  "https://api.example/a+b%2Fc&d",
		"$(rpc-url)":                                    "https://api.example/v3/0123",
	} {
		if found, err := d.URL(text); err != nil || found.Reveal() != want {
			t.Errorf("%s: expected %s, found %s, %v", text, want, found.Reveal(), err)
		}
	}
	_, hidden, err := d.Request("https://api.example/x",
		map[string]string{"X-Key": "$(project)", "Authorization": "Bearer $(token)", "X-A": "b"})
	header := hidden.Reveal()
	if err != nil || header.Get("X-Key") != "0123" || header.Get("Authorization") != "Bearer a+b/c&d" ||
		header.Get("X-A") != "b" {
		t.Errorf("found %v, %v", header, err)
	}
	write(t, string(d), "project", "4567")
	if found, err := d.URL("https://api.example/$(project)"); err != nil ||
		found.Reveal() != "https://api.example/4567" {
		t.Errorf("after the Secret was changed: found %s, %v", found.Reveal(), err)
	}
}

// TestConfigurationEditorCannotLearnAKey: they may name any URL, header and Secret, and
// see every error.
func TestConfigurationEditorCannotLearnAKey(t *testing.T) {
	const hidden = "s3cr3t"
	keys := map[string]string{
		credential.AllowedHosts: "api.example",
		"token":                 hidden,
		"key":                   hidden,
		"password":              hidden,
		"private-key":           hidden,
		"host":                  "https://" + hidden + ".example/",
		"open":                  "http://api.example/" + hidden,
		"lines":                 hidden + "\n" + hidden,
		"origin":                "https://api.example",
	}
	for _, c := range []struct{ name, url, header, want string }{
		{"to their own server", "https://evil.example/$(token)", "", "expected evil.example in allowed-hosts"},
		{"in a header to their own server", "https://evil.example/", "$(token)",
			"expected evil.example in allowed-hosts"},
		{"to their own server, with the allowed one as the user", "https://api.example@evil.example/$(token)", "",
			"expected evil.example in"},
		{"as a name that they serve", "https://$(token).evil.example/", "", "after the host and a slash"},
		{"as the end of a host", "https://api.example$(token)/", "", "after the host and a slash"},
		{"as a port", "https://api.example:$(token)/", "", "after the host and a slash"},
		{"as a password", "https://me:$(token)@api.example/", "", "after the host and a slash"},
		{"after a whole URL", "$(origin)$(token)/", "", "after the host and a slash"},
		{"before a host", "$(origin)@evil.example/", "", "after the host and a slash"},
		{"as a scheme", "$(token)://api.example/", "", "after the host and a slash"},
		{"in the clear", "http://api.example/$(token)", "", "expected https"},
		{"in the clear, by the Secret's own URL", "$(open)", "", "expected an https URL"},
		{"in a header in the clear", "http://api.example/", "$(token)", "expected an https URL"},
		{"as the host of the Secret's own URL", "$(host)", "", "expected the host of that URL in allowed-hosts"},
		{"as a whole URL", "$(token)", "", "expected an https URL"},
		{"a key that signs", "https://api.example/$(key)", "", "are never sent"},
		{"an exchange's API key", "https://api.example/", "$(api-key)", "are never sent"},
		{"a key that signs, in a header", "https://api.example/", "$(private-key)", "are never sent"},
		{"a keystore's password", "https://api.example/?p=$(password)", "", "are never sent"},
		{"a key that signs as a whole URL", "$(key)", "", "are never sent"},
		{"another folder's file", "https://api.example/$(../token)", "",
			"expected $(KEY) with the name of a Secret's key"},
		{"another header", "https://api.example/", "$(lines)", "expected one line of printable characters"},
		{"a key that is not there", "https://api.example/$(none)", "", "/none: expected a readable file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			headers := map[string]string{}
			if c.header != "" {
				headers["X-Key"] = c.header
			}
			address, header, err := mounted(t, keys).Request(c.url, headers)
			if err == nil || !strings.Contains(err.Error(), c.want) || address.Reveal() != "" ||
				header.Reveal() != nil {
				t.Fatalf("expected %q, found %s, %v, %v", c.want, address, header, err)
			}
			if strings.Contains(err.Error(), hidden) {
				t.Errorf("the error shows the key: %v", err)
			}
		})
	}
	delete(keys, credential.AllowedHosts)
	var denied *credential.DeniedError
	if _, err := mounted(t, keys).URL("https://api.example/$(token)"); !errors.As(err, &denied) || !denied.Missing {
		t.Errorf("a Secret without a word of its owner: expected a refusal, found %v", err)
	}
	if f := credential.Dir("").File("x"); f != "" {
		t.Errorf("expected no file without a folder, found %s", f)
	}
	if f := credential.Dir("/a").File("x"); string(f) != filepath.Join("/a", "x") {
		t.Errorf("found %s", f)
	}
}
