package kraken

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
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

// nonces generates strictly increasing numbers.
type nonces struct {
	mu    sync.Mutex
	last  int64
	scale int // an index of nonceScales
}

func (n *nonces) next(now time.Time) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	s := nonceScales[n.scale]
	n.last = max(n.last+1, now.Add(s.ahead).UnixNano()/int64(s.unit))
	return n.last
}

// raise moves to the next scale, and reports whether there was one.
func (n *nonces) raise() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.scale == len(nonceScales)-1 {
		return false
	}
	n.scale++
	return true
}
