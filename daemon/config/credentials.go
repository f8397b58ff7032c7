package config

import (
	"maps"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/credential"
)

// Credential is a credential that the configuration names.
type Credential struct {
	// Key in taud.toml that names the credential, such as venue.kraken.secret_dir.
	Key string
	// File that holds the credential.
	File credential.File
	// IsURL reports whether the file holds a URL, which may carry a key.
	IsURL bool
	// Inbound reports whether the credential is compared with what others send. It goes nowhere.
	Inbound bool
	// Optional reports whether the file may be missing.
	Optional bool
	// Usual hosts are allowed where the owner wrote no others.
	Usual []string
	// Check returns an error if the credential cannot be read, or if its owner does not allow the use
	// that the configuration makes of it.
	Check func() error
}

// Credentials returns the credentials that the configuration names. The list must be whole: taud
// check and the permissions of files go by it.
func (c *Config) Credentials() (all []Credential) {
	for i, s := range c.Oracle.Sources {
		at := element("oracle.sources", i)
		if h := s.HTTP; h != nil {
			all = append(all, inserted(at+".http.secret_dir", h.Secret, h.URL, h.Headers)...)
		}
		if s.Chainlink != nil {
			all = append(all, inserted(at+".chainlink.secret_dir", s.Chainlink.Secret, s.Chainlink.RPCURL, nil)...)
		}
		if s.UniswapV2 != nil {
			all = append(all, inserted(at+".uniswap_v2.secret_dir", s.UniswapV2.Secret, s.UniswapV2.RPCURL, nil)...)
		}
		if s.Pyth != nil && s.Pyth.TokenFile != "" {
			all = append(all, token(at+".pyth.secret_dir", s.Pyth.TokenFile, s.Pyth.URL))
		}
	}
	if s := c.Strategy; s.HTTPToken != "" {
		all = append(all, token("strategy.http_token_file", s.HTTPToken, s.HTTP))
	}
	if i := c.Strategy.Inbox; i != nil {
		all = append(all, Credential{Key: "strategy.inbox.token_file", File: i.Token, Inbound: true,
			Check: func() error { _, err := i.Token.Expected(); return err }})
	}
	if n := c.Notify; n != nil {
		all = append(all, inserted("notify.secret_dir", n.Secret, n.URL, n.Headers)...)
	}
	if v := c.Venue.Live; v != nil {
		all = append(all, v.credentials(c.Economics)...)
	}
	return all
}

// token returns the credential in a file that is sent to the URL to.
func token(key string, f credential.File, to string, usual ...string) Credential {
	return Credential{Key: key, File: f, Usual: usual, Check: func() error { _, err := f.Token(to, usual...); return err }}
}

// inserted returns the credentials that a URL and its headers ask for as $(KEY).
func inserted(key string, dir credential.Dir, url string, headers map[string]string) (all []Credential) {
	check := func() error { _, _, err := dir.Request(url, headers); return err }
	for _, text := range append([]string{url}, slices.Sorted(maps.Values(headers))...) {
		keys, _ := credential.Inserted(text) // Parse has refused an unusable one
		for _, name := range keys {
			all = append(all, Credential{Key: key, File: dir.File(name), IsURL: text == url && credential.IsKey(url), Check: check})
		}
	}
	return all
}
