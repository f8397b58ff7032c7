package kraken

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// credentials are the API key and the private key.
type credentials struct {
	key     credential.Hidden[string]
	private credential.Hidden[[]byte]
}

// readCredentials reads both files, for requests to the exchange at that URL. An error names the
// file and never includes its content. If the owner of a credential does not allow that URL, it is
// a *credential.DeniedError.
func readCredentials(url string, keyFile, secretFile credential.File) (c credentials, err error) {
	c.key, err = keyFile.Token(url, config.KrakenHost)
	if err != nil {
		return credentials{}, err
	}
	secret, err := secretFile.Token(url, config.KrakenHost)
	if err != nil {
		return credentials{}, err
	}
	private, err := base64.StdEncoding.DecodeString(secret.Reveal())
	if err != nil || len(private) == 0 {
		return credentials{}, fmt.Errorf("%s: expected a private key in base64, found something else", secretFile)
	}
	c.private = credential.Hide(private)
	return c, nil
}

// sign returns the header API-Sign of a request: HMAC-SHA512 under the private key, in base64, of
// the path and the SHA-256 of nonce and body.
func (c credentials) sign(path, nonce, body string) string {
	inner := sha256.Sum256([]byte(nonce + body))
	mac := hmac.New(sha512.New, c.private.Reveal())
	_, _ = mac.Write([]byte(path)) // never fails
	_, _ = mac.Write(inner[:])
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// nonceScales are the ways to derive a nonce from the Unix time, in rising order. A key permanently
// rejects nonces up to the highest that it has seen. So the daemon begins with the usual
// milliseconds, and moves up only if another program or a wrong clock has used a higher nonce.
var nonceScales = []struct{ unit, ahead time.Duration }{
	{time.Millisecond, 0}, {time.Microsecond, 0}, {time.Nanosecond, 0},
	{time.Nanosecond, 25 * time.Hour},             // beyond any time zone
	{time.Nanosecond, 150 * 365 * 24 * time.Hour}, // within an int64 until the year 2112
}

// nonces generates the nonces of one API key, which increase strictly within a scale.
//
// Kraken sometimes rejects valid nonces for a while. A higher scale that it accepts afterwards
// can't be undone, and makes each later start begin with rejected calls. So a key whose nonce was
// accepted keeps its scale for noncePatience. A search in which every scale is rejected returns to
// where it began, and is repeated after the same time. To give up for good would trap a position if
// another program has used the key.
type nonces struct {
	mu  sync.Mutex
	key credential.Hidden[string]
	nonceCount
	// origin is where the present search for a scale began.
	origin nonceCount
	// patient is true once a nonce was accepted, or a search has failed.
	patient bool
	// guest is true if a running daemon has the key too: see Venue.BeGuest.
	guest bool
	// searchAt is when the next search may begin. It is zero while nonces are accepted.
	searchAt time.Time
}

type nonceCount struct {
	last  int64
	scale int // an index of nonceScales
}

// BeGuest tells the venue that a running daemon uses its key, and so can explain a rejected nonce. A
// higher scale would lock that daemon out for noncePatience. Call it first.
func (v *Venue) BeGuest() { v.driver.client.nonces.guest = true }

// use begins with the lowest scale again if the API key has changed.
func (n *nonces) use(key credential.Hidden[string]) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if key.Reveal() == n.key.Reveal() {
		return
	}
	n.key = key
	if n.scale > 0 {
		n.nonceCount = nonceCount{}
	}
	n.origin = nonceCount{}
	n.patient = false
	n.searchAt = time.Time{}
}

func (n *nonces) next(now time.Time) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := nonceScales[n.scale]
	n.last = max(n.last+1, now.Add(s.ahead).UnixNano()/int64(s.unit))
	if n.scale == n.origin.scale {
		n.origin = n.nonceCount
	}
	return n.last
}

// accept notes that the exchange has accepted a nonce of the present scale.
func (n *nonces) accept() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.origin = n.nonceCount
	n.patient = true
	n.searchAt = time.Time{}
}

// keepFailing reports whether raise was called since a nonce was last accepted, and has made the
// key wait.
func (n *nonces) keepFailing() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return !n.searchAt.IsZero()
}

// raise takes a rejection at the monotonic time now, and moves to the next scale if that is due.
// exhausted is true if the highest scale was rejected too.
func (n *nonces) raise(now time.Time) (raised, exhausted bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.guest && n.searchAt.IsZero() {
		n.searchAt = now.Add(guestPatience)
	}
	if n.patient && n.searchAt.IsZero() {
		n.searchAt = now.Add(noncePatience)
	}
	switch {
	case now.Before(n.searchAt):
		return false, false
	case n.scale < len(nonceScales)-1:
		n.scale++
		return true, false
	}
	n.nonceCount = n.origin
	n.patient = true
	n.searchAt = now.Add(noncePatience)
	return false, true
}
