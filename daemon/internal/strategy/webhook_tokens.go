package strategy

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// This file decides what a request may do. The Secret's token may read and propose. The webhook token
// is a hash of it, and may only propose. So one Secret serves both, and a sender can't derive the other.

// access is what a request's token allows.
type access int

const (
	noAccess access = iota
	proposeOnly
	readAndPropose
)

// webhookToken returns the token for the senders of webhooks. Users compute it as
// docs/strategies/webhooks.md shows, so the formula can't change.
func webhookToken(token string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte("webhook "+token)))
}

// authenticate returns what a request may do. If that is noAccess, it has responded.
func (i *Inbox) authenticate(w http.ResponseWriter, r *http.Request) access {
	granted, err := i.accessOf(r)
	switch {
	case err != nil:
		i.tokenErrors.Do(func() { i.log.Error(err, "proposal denied: the inbox's token is unavailable") })
		i.respond(w, http.StatusServiceUnavailable, Reply{
			Error: "the token of spec.strategy.inbox.secretRef is not readable. See the daemon's log",
		})
	case granted == noAccess:
		i.throttle(r)
		text := `missing or invalid token. Send it in the header "Authorization: Bearer TOKEN"`
		if !IsMCPPath(r.URL.Path) {
			text += " or as the path /TOKEN"
		}
		i.respond(w, http.StatusUnauthorized, Reply{Error: text})
	case granted == proposeOnly && IsMCPPath(r.URL.Path):
		i.respond(w, http.StatusForbidden, Reply{
			Error: "the webhook token can only send signals. MCP needs the token of spec.strategy.inbox.secretRef",
		})
		return noAccess
	}
	return granted
}

// accessOf returns what the token of a request allows. The comparisons are constant-time.
func (i *Inbox) accessOf(r *http.Request) (access, error) {
	token, err := i.token.Expected()
	if err != nil {
		return noAccess, err
	}
	scheme, shown, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	inPath := !strings.EqualFold(scheme, "Bearer")
	if inPath {
		// An Ingress for several services may pass on the path /inbox/TOKEN.
		shown = strings.TrimPrefix(strings.TrimPrefix(r.URL.Path, "/inbox/"), "/")
	}
	switch {
	case sameToken(shown, webhookToken(token.Reveal())):
		return proposeOnly, nil
	case !sameToken(shown, token.Reveal()):
		return noAccess, nil
	case inPath:
		i.exposed.Do(func() {
			logging.Warn(i.log, "a webhook's URL has the token that can also read the position. "+
				"Give the sender the webhook token instead, as docs/strategies/webhooks.md shows")
		})
	}
	return readAndPropose, nil
}

func sameToken(a, b string) bool {
	first, second := sha256.Sum256([]byte(a)), sha256.Sum256([]byte(b))
	return subtle.ConstantTimeCompare(first[:], second[:]) == 1
}

// receipt returns the reply without what it tells of the position, its stops and the limits.
func (r *Reply) receipt() Reply {
	receipt := Reply{Tick: r.Tick, ID: r.ID, Error: r.Error, Warning: r.Warning, Duplicate: r.Duplicate}
	if r.Duplicate {
		receipt.Message = duplicateMessage
	} else if r.Error == "" {
		receipt.Message = fmt.Sprintf("tick %d decides on this signal", r.Tick)
	}
	return receipt
}

// throttle counts a request without the token, logs the first of each minute, and delays those
// beyond freeGuesses. It logs no part of the request, which may hold a mistyped token.
func (i *Inbox) throttle(r *http.Request) {
	if i.OnUnauthorized != nil {
		i.OnUnauthorized()
	}
	i.mu.Lock()
	if time.Since(i.since) >= time.Minute {
		i.guesses = 0
		i.since = time.Now()
	}
	i.guesses++
	n := i.guesses
	i.mu.Unlock()
	if n == 1 {
		i.log.Info("denied a request with a missing or invalid token; logged at most once a minute",
			"from", r.RemoteAddr)
	}
	if n > freeGuesses {
		httpx.Delay(r, guessDelay)
	}
}
