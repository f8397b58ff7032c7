package credential

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// File is the path of a file that holds a credential: a key, a token, a password, or the URL of a
// node.
type File string

// longest is the maximum size of a credential file or a limit file. Real ones are under 1 KiB.
const longest = 64 << 10

// DeniedError reports that a credential's owner does not allow the requested use.
type DeniedError struct {
	// File is the credential's file, and Limit the name of the sibling file that does not allow
	// Wanted.
	File          File
	Limit, Wanted string
	// Missing reports whether there is no such file.
	Missing bool
}

// Error names the credential's file, what is not allowed, and who can change that.
func (e *DeniedError) Error() string {
	found := "found it without"
	if e.Missing {
		found = "found no such file"
	}
	return fmt.Sprintf("%s: expected %s in %s next to it, %s. Only the credential's owner can allow it, "+
		"in a cluster by that key of the Secret", e.File, e.Wanted, e.Limit, found)
}

// For returns the credential, for requests to the host of address only. The hosts in usual are the
// default if there is no allowed-hosts file. A host that is not allowed is a *DeniedError.
func (f File) For(address string, usual ...string) (Hidden[string], error) {
	text, err := read(string(f))
	// Read allowed-hosts after the credential, so that a newly rotated key is never checked against
	// the old key's list.
	if denied := f.allow(address, usual); denied != nil {
		return Hidden[string]{}, denied
	}
	return Hide(text), err
}

// Token is like For, but requires a single line of printable characters, suitable for a header.
func (f File) Token(address string, usual ...string) (Hidden[string], error) {
	text, err := f.line()
	if denied := f.allow(address, usual); denied != nil {
		return Hidden[string]{}, denied
	}
	return Hide(text), err
}

// Webhook returns a credential that is a whole URL, for requests to that URL only. Its owner has chosen
// the host, so it needs no allowed-hosts. That list would not protect it anyway: on a host such as
// ntfy.sh, an editor can read what is sent to another path.
func (f File) Webhook() (Hidden[string], error) {
	text, err := f.line()
	if err != nil {
		return Hidden[string]{}, err
	}
	if u, err := url.Parse(text); err != nil || u.Hostname() == "" || !Private(text) {
		return Hidden[string]{}, fmt.Errorf("%s: expected a whole https URL (http on this machine only), "+
			"found another text", f)
	}
	return Hide(text), nil
}

// Digest identifies the credential at the server with that address, without revealing it. It returns
// "" if the credential can't be read.
func (f File) Digest(address string) string {
	text, err := read(string(f))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte("taudaemon credential\n"+address+"\n"+text)))
}

// line returns the credential if it is one line of printable characters.
func (f File) line() (string, error) {
	text, err := read(string(f))
	if err != nil {
		return "", err
	}
	if !isLine(text) {
		return "", fmt.Errorf("%s: expected one line of printable characters, found %s", f, otherForm(text))
	}
	return text, nil
}

// otherForm describes a text that is no credential, without quoting it or giving its length. It may
// be a real key with a stray character, and the error reaches readers of the status.
func otherForm(text string) string {
	if text == "" {
		return "no text"
	}
	return "a text of another form" + withInvisible(text)
}

// withInvisible returns a clause that names the first invisible character of text, or "".
func withInvisible(text string) string {
	if found := usertext.Invisible(text); found != "" {
		return ", with " + found
	}
	return ""
}

// invisibleIn is withInvisible for the text of a limit.
func (f File) invisibleIn(limit string) string {
	text, _ := read(f.sibling(limit)) // A limit that can't be read has no characters.
	return withInvisible(text)
}

// isLine reports whether text is one line of printable characters, without spaces.
func isLine(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

// leastExpected is the minimum length of a token that clients must present, and leastVariety its
// minimum variety. Random tokens of 32 hex digits have a variety of about 24.
const (
	leastExpected = 24
	leastVariety  = 12
)

// variety counts the distinct pairs of adjacent characters, without repeats and runs such as "aa"
// and "12". It detects patterns, not dictionary words.
func variety(text string) int {
	pairs := map[string]bool{}
	for i := 1; i < len(text); i++ {
		if step := int(text[i]) - int(text[i-1]); step < -1 || step > 1 {
			pairs[text[i-1:i+1]] = true
		}
	}
	return len(pairs)
}

// Expected returns the token that clients must present to authenticate. It is compared with theirs
// and never sent, so no host needs to be allowed.
func (f File) Expected() (Hidden[string], error) {
	text, err := read(string(f))
	if err != nil {
		return Hidden[string]{}, err
	}
	if len(text) < leastExpected || !isLine(text) {
		found := otherForm(text)
		if isLine(text) {
			found = "a shorter line"
		}
		return Hidden[string]{}, fmt.Errorf("%s: expected one line of at least %d printable characters, found %s",
			f, leastExpected, found)
	}
	if variety(text) < leastVariety {
		return Hidden[string]{}, fmt.Errorf("%s: expected a random token, found a guessable pattern; "+
			"create one with openssl rand -hex 20", f)
	}
	return Hide(text), nil
}

func (f File) allow(address string, usual []string) error {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || !Private(address) {
		return fmt.Errorf("%s: expected an https URL (http on this machine only) to use it with, found another text", f)
	}
	hosts, err := f.Hosts(usual...)
	if err != nil {
		return err
	}
	// Reject non-ASCII hosts, which could bypass the allowlist: U+0130 lowercases to "i", but
	// net/http dials it as a different name.
	if strings.ContainsFunc(u.Host, func(r rune) bool { return r > '~' }) {
		return fmt.Errorf("%s: expected a host name in ASCII (Punycode) to use it with, found other characters", f)
	}
	name := strings.ToLower(u.Hostname())
	if slices.Contains(hosts, name) || slices.Contains(hosts, net.JoinHostPort(name, u.Port())) {
		return nil
	}
	_, err = f.limit(AllowedHosts)
	return &DeniedError{File: f, Limit: AllowedHosts, Wanted: name, Missing: err != nil}
}

// hostPattern is a host's name or address, with or without a port. An IPv6 address with a port is
// in brackets.
var hostPattern = regexp.MustCompile(
	`^([a-z0-9_]([a-z0-9_.-]*[a-z0-9])?(:[0-9]{1,5})?|[0-9a-f:]+|\[[0-9a-f:]+\]:[0-9]{1,5})$`)

// Hosts returns the hosts that the credential may be sent to: those in allowed-hosts, or the
// defaults in usual if that file is missing. A host without a port stands for all its ports.
func (f File) Hosts(usual ...string) ([]string, error) {
	hosts, err := f.limit(AllowedHosts)
	if errors.Is(err, fs.ErrNotExist) {
		return usual, nil
	}
	for i, host := range hosts {
		if hosts[i] = strings.ToLower(host); !hostPattern.MatchString(hosts[i]) {
			return nil, fmt.Errorf("%s: expected hosts such as api.kraken.com, without https:// and path, "+
				"found another text as number %d%s", f.sibling(AllowedHosts), i+1, f.invisibleIn(AllowedHosts))
		}
	}
	return hosts, err
}

// Private reports whether traffic to the URL is safe from eavesdropping: it is https, or loopback.
func Private(address string) bool {
	u, err := url.Parse(address)
	return err == nil && (u.Scheme == "https" ||
		u.Scheme == "http" && (u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()))
}

func (f File) sibling(name string) string { return filepath.Join(filepath.Dir(string(f)), name) }

// limit returns the values in a limit file next to f, such as allowed-hosts. The slice is non-nil
// on success.
func (f File) limit(name string) ([]string, error) {
	text, err := read(f.sibling(name))
	if err != nil {
		return nil, err
	}
	values := strings.FieldsFunc(text, func(r rune) bool { return r <= ' ' || r == ',' || unicode.IsSpace(r) })
	return append([]string{}, values...), nil
}

// read returns a file's text without surrounding whitespace. It gives up on a folder that hangs.
func read(path string) (string, error) {
	if text, ok, err := readProvided(path); ok {
		return text, err
	}
	return bounded.Do(filepath.Dir(path), bounded.FileTime, func() (string, error) { return readText(path) })
}

func readText(path string) (string, error) {
	text, err := usertext.ReadFile(path, longest)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return "", fmt.Errorf("%s: expected a readable file: %w", path, failed.Err)
	}
	return strings.TrimSpace(string(text)), err
}
