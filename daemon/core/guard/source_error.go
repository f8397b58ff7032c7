package guard

import "strings"

// These codes of a Quote.Err name the failures that only the user can end.
const (
	// ErrUnauthorized, ErrForbidden and ErrRestricted stand for the HTTP statuses 401, 403 and 451.
	ErrUnauthorized = "unauthorized"
	ErrForbidden    = "forbidden"
	ErrRestricted   = "restricted"
	// ErrCredentials means that the file with the source's key can't be used.
	ErrCredentials = "credentials"
)

// SplitError returns the two parts of a Quote.Err, which has the form "code: detail" or "code". Package
// remote defines the other codes.
func SplitError(quoteErr string) (code, detail string) {
	code, detail, _ = strings.Cut(quoteErr, ": ")
	return code, detail
}
