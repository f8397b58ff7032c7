package credential

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Dir is the directory of a Secret. It has one file for each key, as Kubernetes mounts a Secret. It
// is empty if no Secret is configured.
type Dir string

// The keys that have a reserved meaning.
const (
	Token      = "token"       // of a price source
	APIKey     = "api-key"     // of an exchange
	PrivateKey = "private-key" // of an exchange; it signs requests
	Key        = "key"         // of an account on a chain, in hex or as a keystore
	Password   = "password"    // of that keystore

	// AllowedInbox lets a pod use the Secret's token to authenticate the senders to an inbox.
	AllowedInbox = "allowed-inbox"

	NotifyURL    = "notify-url"    // of a receiver of notifications
	HeartbeatURL = "heartbeat-url" // of the heartbeat

	ArchiveURL      = "url"               // of the ledger's archive: https://HOST/BUCKET/PREFIX
	ArchiveRegion   = "region"            // of that store; optional
	AccessKeyID     = "access-key-id"     // of that store
	SecretAccessKey = "secret-access-key" // of that store; it signs requests
	SessionToken    = "session-token"     // of that store, if the access key is temporary
	LedgerKey       = "ledger-key"        // from which the signing key of an archived ledger is derived
)

// neverSent are the keys of a venue or an archive, and the passwords that decrypt them. Only their
// own code uses them, so no URL and no header may reference them.
var neverSent = []string{APIKey, PrivateKey, Key, Password, SecretAccessKey, LedgerKey}

// File returns the file of a key, or "" without a folder.
func (d Dir) File(key string) File {
	if d == "" {
		return ""
	}
	return File(filepath.Join(string(d), key))
}

// inserted finds $(KEY).
var inserted = regexp.MustCompile(`\$\(([-._a-zA-Z0-9]+)\)`)

// Inserted returns the keys that a configuration string references as $(KEY).
func Inserted(text string) (keys []string, err error) {
	for _, found := range inserted.FindAllStringSubmatch(text, -1) {
		if slices.Contains(neverSent, found[1]) {
			return nil, fmt.Errorf("expected a key that may be sent, found %s: %s belong to a venue or an archive, "+
				"and are never sent elsewhere", found[0], strings.Join(neverSent, ", "))
		}
		// A file system may ignore case.
		if strings.EqualFold(found[1], NotifyURL) || strings.EqualFold(found[1], HeartbeatURL) {
			return nil, fmt.Errorf("expected a key that may be sent, found %s, which only spec.notifications can use",
				found[0])
		}
		keys = append(keys, found[1])
	}
	if strings.Contains(inserted.ReplaceAllString(text, ""), "$(") {
		return nil, errors.New("expected $(KEY) with the name of a Secret's key, such as $(token), " +
			"found another text after $(")
	}
	return keys, nil
}

// IsKey reports whether the whole text is one $(KEY).
func IsKey(text string) bool { return inserted.FindString(text) == text && text != "" }

// InsertedInURL returns the keys that a configured URL references. A key stands for the whole URL,
// or for a part after the host. So an editor of the configuration can't put a key into a host name,
// which would leak it to errors and DNS servers.
func InsertedInURL(address string) (keys []string, err error) {
	if keys, err = Inserted(address); err != nil || len(keys) == 0 || IsKey(address) {
		return keys, err
	}
	before, _, _ := strings.Cut(address, "$(")
	if u, err := url.Parse(before); err != nil || u.Hostname() == "" ||
		u.Path == "" && u.RawQuery == "" && !u.ForceQuery {
		return nil, errors.New("expected $(KEY) as the whole URL or after the host and a slash, found it elsewhere")
	}
	if !Private(before) {
		return nil, errors.New("expected https (http on this machine only) with $(KEY), found http")
	}
	return keys, nil
}

// Request returns the URL and the header of a request, with the value of a key in place of each
// $(KEY). The Secret's owner must allow the host: otherwise the error is a *DeniedError. A URL
// without $(KEY) may have any host if no header references a key.
func (d Dir) Request(address string, headers map[string]string) (Hidden[string], Hidden[http.Header], error) {
	address, header, err := d.expand(address, headers)
	return Hide(address), Hide(header), err
}

func (d Dir) expand(address string, headers map[string]string) (string, http.Header, error) {
	if _, err := InsertedInURL(address); err != nil {
		return "", nil, err
	}
	f := filler{dir: d}
	whole := IsKey(address)
	if whole {
		address = f.fill(address, func(value string) string { return value })
	} else {
		path, query, hasQuery := strings.Cut(address, "?")
		if address = f.fill(path, url.PathEscape); hasQuery {
			address += "?" + f.fill(query, url.QueryEscape)
		}
	}
	header := http.Header{}
	for name, text := range headers {
		if _, err := Inserted(text); err != nil {
			return "", nil, err
		}
		header.Set(name, f.fill(text, func(value string) string { return value }))
	}
	if f.err != nil {
		return "", nil, f.err
	}
	if f.last == "" {
		return address, header, nil
	}
	// Read allowed-hosts last, so that a newly rotated key is never checked against the old list.
	err := f.last.allow(address, nil)
	if denied := new(DeniedError); whole && errors.As(err, &denied) {
		denied.Wanted = "the host of that URL" // its name may be a part of the credential
	}
	if err != nil {
		return "", nil, err
	}
	return address, header, nil
}

// URL is Request without a header.
func (d Dir) URL(address string) (Hidden[string], error) {
	address, _, err := d.expand(address, nil)
	return Hide(address), err
}

// filler inserts the values of keys.
type filler struct {
	dir  Dir
	last File // the last file that was read; "" for none
	err  error
}

// fill replaces each $(KEY) in text with the key's value, encoded by form.
func (f *filler) fill(text string, form func(string) string) string {
	return inserted.ReplaceAllStringFunc(text, func(found string) string {
		f.last = f.dir.File(found[len("$(") : len(found)-len(")")])
		value, err := f.last.line()
		f.err = errors.Join(f.err, err)
		return form(value)
	})
}
