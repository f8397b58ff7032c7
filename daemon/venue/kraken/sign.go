package kraken

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/credential"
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
	if c.key, err = keyFile.Token(url, config.KrakenHost); err != nil {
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

// nonces generates strictly increasing numbers.
type nonces struct{ last int64 }

func (n *nonces) next(now time.Time) int64 {
	n.last = max(n.last+1, now.UnixMilli())
	return n.last
}
