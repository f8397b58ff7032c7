package krakentest

import (
	"sync"
	"time"
)

// Kraken's guide to errors says that too many requests with a key that does not exist lock out
// every key at the IP address for about 20 minutes. It names no number, so the limit is a guess.
const (
	lockoutAfter  = 15
	lockoutWindow = 10 * time.Minute
	lockoutTime   = 20 * time.Minute
)

// Address is the IP address from which the clients of some servers call. It is safe for concurrent
// use, and its zero value is ready.
type Address struct {
	mu          sync.Mutex
	invalid     []time.Time
	lockedUntil time.Time
}

// InvalidKeys returns when each request with an invalid key arrived, also during a lockout.
func (a *Address) InvalidKeys() []time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	return append([]time.Time(nil), a.invalid...)
}

// admit returns the error for a private call, or "".
func (a *Address) admit(now time.Time, validKey bool) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	locked := now.Before(a.lockedUntil)
	if !validKey {
		a.invalid = append(a.invalid, now)
		if n := len(a.invalid); n >= lockoutAfter && now.Sub(a.invalid[n-lockoutAfter]) < lockoutWindow {
			a.lockedUntil = now.Add(lockoutTime)
		}
	}
	switch {
	case locked:
		return "EGeneral:Temporary lockout"
	case !validKey:
		return "EAPI:Invalid key"
	}
	return ""
}

// Address returns the address of the server's clients.
func (s *Server) Address() *Address { return s.options.Address }
