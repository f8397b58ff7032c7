package main

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/credential"
)

const (
	// shortestSecret is the minimum length of a secret that is redacted. A shorter one is part of
	// too many words.
	shortestSecret = 6
	// leastShown is the shortest prefix of a longer secret that is also redacted. A truncated text
	// may end within a secret.
	leastShown = 12
	// mostSecret bounds what is read of a credential's file, in bytes.
	mostSecret = 64 << 10
)

// redactor removes the configured credentials from text: verbatim, and in hex, base64, JSON and
// URLs. No error of a venue or source shows a credential or quotes a server. So the redactor is a
// second line of defence, for unforeseen leaks. It reads a file again when the file changes, and
// keeps redacting its earlier contents.
type redactor struct {
	mu    sync.Mutex
	files []*secretFile
	forms []string
}

// secretFile is a file with a credential, or with a URL that may carry one.
type secretFile struct {
	path  string
	isURL bool
	seen  fs.FileInfo // when it was last read
}

func newRedactor(c *config.Config) *redactor {
	r := &redactor{}
	for _, each := range c.Credentials() {
		r.files = append(r.files, &secretFile{path: string(each.File), isURL: each.IsURL})
	}
	// A node's URL may carry a key although it appears in the configuration itself.
	if v := c.Venue.Live; v != nil {
		r.url(v.Server())
	}
	for _, s := range c.Oracle.Sources {
		if s.Chainlink != nil {
			r.url(s.Chainlink.RPCURL)
		}
		if s.UniswapV2 != nil {
			r.url(s.UniswapV2.RPCURL)
		}
	}
	r.read()
	return r
}

// Redact returns the text with "***" in place of each credential. A nil redactor knows none.
func (r *redactor) Redact(text string) string {
	if r == nil || text == "" {
		return text
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.read()
	if !slices.ContainsFunc(r.forms, func(form string) bool { return strings.Contains(text, begin(form)) }) {
		return text
	}
	var out strings.Builder
	for i := 0; i < len(text); {
		n := 0
		for _, form := range r.forms {
			if m := shared(form, text[i:]); m >= len(begin(form)) {
				n = max(n, m)
			}
		}
		if n == 0 {
			out.WriteByte(text[i])
			i++
			continue
		}
		out.WriteString("***")
		i += n
	}
	return out.String()
}

// begin returns the part of a form that is enough to recognise it.
func begin(form string) string { return form[:min(len(form), leastShown)] }

// shared returns how many bytes both texts begin with.
func shared(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// error returns an error with the redacted text of err. It no longer wraps anything.
func (r *redactor) error(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(r.Redact(err.Error()))
}

// read reads the files that have changed. A file that cannot be read changes nothing.
func (r *redactor) read() {
	for _, f := range r.files {
		info, err := os.Stat(f.path)
		if err != nil || f.seen != nil && os.SameFile(f.seen, info) && f.seen.ModTime().Equal(info.ModTime()) && f.seen.Size() == info.Size() {
			continue
		}
		text, err := readAtMost(f.path, mostSecret)
		if err != nil {
			continue
		}
		f.seen = info
		switch text = strings.TrimSpace(text); {
		case f.isURL:
			r.url(text)
		case !strings.HasPrefix(text, "{"): // an encrypted keystore is not secret by itself
			r.secret(text)
		}
	}
}

func readAtMost(path string, most int64) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, most))
	return string(b), err
}

// url adds the parts of a node's URL that may be a key.
func (r *redactor) url(text string) {
	u, err := url.Parse(text)
	if text == "" || err != nil {
		return
	}
	parts := strings.Split(u.Path, "/")
	for _, values := range u.Query() {
		parts = append(parts, values...)
	}
	for _, p := range parts {
		if len(p) >= leastShown && !credential.IsKey(p) { // shorter parts are words, such as an interface's name
			r.secret(p)
		}
	}
	if password, has := u.User.Password(); has {
		r.secret(password)
	}
}

// secret adds a secret, and the bytes that it may stand for.
func (r *redactor) secret(text string) {
	r.bytes([]byte(text))
	if b, err := hex.DecodeString(strings.TrimPrefix(text, "0x")); err == nil {
		r.bytes(b)
	}
	if b, err := base64.StdEncoding.DecodeString(text); err == nil {
		r.bytes(b)
	}
}

// bytes adds all forms of a secret's bytes.
func (r *redactor) bytes(b []byte) {
	if len(b) < shortestSecret {
		return
	}
	text := string(b)
	quoted, err := json.Marshal(text)
	if err == nil {
		r.forms = append(r.forms, string(quoted[1:len(quoted)-1]))
	}
	r.forms = append(r.forms, text, hex.EncodeToString(b), strings.ToUpper(hex.EncodeToString(b)), base64.RawStdEncoding.EncodeToString(b),
		base64.RawURLEncoding.EncodeToString(b), url.QueryEscape(text), url.PathEscape(text),
		url.QueryEscape(base64.StdEncoding.EncodeToString(b)))
	slices.Sort(r.forms)
	r.forms = slices.Compact(r.forms)
}

// redacting writes redacted text. Each Write must have complete lines, so that no secret is split
// across writes.
type redacting struct {
	to io.Writer
	by func() *redactor
}

// Write implements io.Writer.
func (w *redacting) Write(line []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.by().Redact(string(line))); err != nil {
		return 0, err
	}
	return len(line), nil
}
