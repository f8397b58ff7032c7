package remote

import (
	"net/http"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// Code is the kind of a failure. The reason of a quote begins with it.
type Code string

// The codes.
const (
	// Deadline means that no response arrived by the tick's deadline.
	Deadline Code = "deadline"
	// Connect means that there was no connection, or that it broke.
	Connect Code = "connect"
	// Redirect means that the server redirected to another host, or too many times.
	Redirect Code = "redirect"
	// Status means an HTTP status other than 200 that has no code of its own: see StatusCode.
	Status Code = "status"
	// RateLimit means that the server is rate-limiting us.
	RateLimit Code = "ratelimit"
	// Size means that the response was longer than MaxDocumentBytes.
	Size Code = "size"
	// JSON means that the response was not JSON, or had trailing data.
	JSON Code = "json"
	// Price, Time, Volume and Confidence mean that this value is missing, out of range or rejected.
	Price      Code = "price"
	Time       Code = "time"
	Volume     Code = "volume"
	Confidence Code = "confidence"
	// Credentials means that the file with the credentials cannot be used.
	Credentials Code = guard.ErrCredentials
	// Node means that a blockchain node returned an error, or belongs to another chain.
	Node Code = "node"
	// Internal means a bug in the source.
	Internal Code = "internal"
)

// StatusCode returns the code for an HTTP status other than 200 that reports no rate limit.
func StatusCode(status int) Code {
	switch status {
	case http.StatusUnauthorized:
		return guard.ErrUnauthorized
	case http.StatusForbidden:
		return guard.ErrForbidden
	case http.StatusUnavailableForLegalReasons:
		return guard.ErrRestricted
	}
	return Status
}

// Failure is why a source has no price.
type Failure struct { //nolint:errname // callers read remote.Failure
	Code Code
	// Detail is a human-readable explanation. It has no URL and no credentials, and may be empty.
	Detail string
	// Passing means that the failure is transient, so an immediate retry may help.
	Passing bool
	// After is the delay that the server requested, or 0 if it gave none.
	After time.Duration
	// Responded means that the source is healthy, but its response is unusable.
	Responded bool
}

// Error returns code and detail. It never contains the text of an error that may hold a URL.
func (f *Failure) Error() string {
	if f.Detail == "" {
		return string(f.Code)
	}
	return string(f.Code) + ": " + f.Detail
}

// Failed returns a failure with the text of err. The text must be our own, because a library's
// could contain a URL.
func Failed(code Code, err error) *Failure { return &Failure{Code: code, Detail: err.Error()} }
