package plain

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const dollars = ` (USD[TC]?|EUR)\b`

// rules apply to each sentence. A price may have six significant digits, so only the words around a
// number show that it is a sum of money.
var rules = []struct {
	fault string
	found *regexp.Regexp
}{
	{"a chain of colons", regexp.MustCompile(`: .*: `)},
	{"an inner word", regexp.MustCompile(`(?i)(^|\s)(kernel|nonce|epoch|echo|witness(ed)?|bps|invariants?)\b`)},
	{"a placeholder", regexp.MustCompile(`\{[a-z %]+\}|%!\w`)},
	{"money with one decimal", regexp.MustCompile(`\d\.\d` + dollars)},
	{"money without a thousands separator", regexp.MustCompile(`(^|[^.\d])\d{4,}(\.\d+)?` + dollars)},
	{"money with fractions of a cent", regexp.MustCompile(
		`([+-]|\b(lost|cost|PnL|equity|balance|capital|fees?|gain|loss)( of| is)? +)[\d,]+\.\d{3,}` + dollars)},
	{"money without its currency", regexp.MustCompile(
		`\b(cost|PnL|equity|balance|capital)( of| is)? +[+-]?\d+(,\d{3})*(\.\d+)?([,;] |\.?$)`)},
	{"a number that is not rounded", regexp.MustCompile(`[1-9][\d,]*\.\d{7,}`)},
}

var (
	detail      = regexp.MustCompile(`\([^()]*\)|“[^”]*”`)
	sentenceEnd = regexp.MustCompile(`[.?!] |\n`)
)

// Faults returns what is not plain in text, which may have many lines. Parentheses and quotation
// marks hold other people's words, such as a raw error, and are not checked.
func Faults(text string) (faults []string) {
	for detail.MatchString(text) {
		text = detail.ReplaceAllString(text, "…")
	}
	for _, sentence := range sentenceEnd.Split(text, -1) {
		for _, r := range rules {
			if r.found.MatchString(sentence) {
				faults = append(faults, fmt.Sprintf("%s in %q", r.fault, strings.TrimSpace(sentence)))
			}
		}
	}
	return faults
}

// Check fails the test for each of the Faults of text.
func Check(t testing.TB, text string) {
	t.Helper()
	for _, fault := range Faults(text) {
		t.Errorf("expected plain words, found %s", fault)
	}
}
