package config

import (
	"maps"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Credential is a credential that the configuration names.
type Credential struct {
	// Key is the field or flag that names the credential, such as spec.venue.kraken.secretRef.
	Key string
	// File that holds the credential.
	File credential.File
	// Inbound reports whether the credential only authenticates incoming requests. It is never
	// sent.
	Inbound bool
	// Webhook reports whether the file holds a notification URL. Limits such as allowed-hosts don't
	// apply to it.
	Webhook bool
	// OwnHost reports whether the credential's Secret also names the host to use, so that
	// allowed-hosts does not apply.
	OwnHost bool
	// Optional reports whether the file may be missing.
	Optional bool
	// Usual lists the hosts that the credential may be sent to if its owner has listed none.
	Usual []string
	// Check returns an error if the credential cannot be read, or if its owner does not allow the use
	// that the configuration makes of it.
	Check func() error
	// CheckExit, if set, is the part of a venue's Check that a sell depends on. The rest is enforced
	// again at each use.
	CheckExit func() error
}

// Credentials returns the credentials that the configuration names. The list must be complete,
// because taud check and the check of file permissions rely on it.
func (c *Config) Credentials() (all []Credential) {
	for _, s := range c.Oracle.Sources {
		at := s.path
		if h := s.HTTP; h != nil {
			all = append(all, inserted(at+".http.secretRef", h.Secret, h.URL, h.Headers)...)
		}
		if s.Chainlink != nil {
			all = append(all, inserted(at+".chainlink.secretRef", s.Chainlink.Secret, s.Chainlink.RPCURL, nil)...)
		}
		if s.UniswapV2 != nil {
			all = append(all, inserted(at+".uniswapV2.secretRef", s.UniswapV2.Secret, s.UniswapV2.RPCURL, nil)...)
		}
		if s.Pyth != nil && s.Pyth.TokenFile != "" {
			all = append(all, token(at+".pyth.secretRef", s.Pyth.TokenFile, s.Pyth.URL))
		}
	}
	if s := c.Strategy; s.HTTPToken != "" {
		all = append(all, token("spec.strategy.http.secretRef", s.HTTPToken, s.HTTP))
	}
	if i := c.Strategy.Inbox; i != nil {
		all = append(all, Credential{Key: "spec.strategy.inbox.secretRef", File: i.Token, Inbound: true,
			Check: func() error { _, err := i.Token.Expected(); return err }})
	}
	all = append(all, c.Notify.credentials()...)
	all = append(all, c.Ledger.credentials()...)
	return append(all, c.venueCredentials()...)
}

func (l *Ledger) credentials() (all []Credential) {
	if l.Archive == "" {
		return nil
	}
	for _, key := range credential.ArchiveKeys {
		check := func() error { _, err := l.Archive.ArchiveKey(key); return err }
		if key == credential.ArchiveURL { // It is usable only with an access key or a role.
			check = func() error { _, err := l.Archive.Archive(); return err }
		}
		all = append(all, Credential{
			Key: "spec.ledger.archive.secretRef", File: l.Archive.File(key), OwnHost: true,
			Optional: credential.OptionalInArchive(key), Check: check,
		})
	}
	return all
}

func (c *Config) venueCredentials() []Credential {
	if c.Venue.Live == nil {
		return nil
	}
	return c.Venue.Live.credentials(&c.Params)
}

// token returns the Credential for the token in f, which is sent to the URL given in to.
func token(key string, f credential.File, to string, usual ...string) Credential {
	return Credential{
		Key:   key,
		File:  f,
		Usual: usual,
		Check: func() error { _, err := f.Token(to, usual...); return err },
	}
}

// inserted returns the credentials that a URL and its headers ask for as $(KEY).
func inserted(key string, dir credential.Dir, url string, headers map[string]string) (all []Credential) {
	check := func() error { _, _, err := dir.Request(url, headers); return err }
	for _, text := range append([]string{url}, slices.Sorted(maps.Values(headers))...) {
		keys, _ := credential.Inserted(text) // New has rejected an unusable one
		for _, name := range keys {
			all = append(all, Credential{Key: key, File: dir.File(name), Check: check})
		}
	}
	return all
}
