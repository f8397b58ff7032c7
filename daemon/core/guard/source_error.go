package guard

import "strings"

// SplitError returns the two parts of a Quote.Err, which has the form "code: detail" or "code". Package
// remote defines the codes.
func SplitError(quoteErr string) (code, detail string) {
	code, detail, _ = strings.Cut(quoteErr, ": ")
	return code, detail
}
