package venue_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestQuotable(t *testing.T) {
	for text, want := range map[string]bool{
		"ETrade:User Locked":                                     true,
		"Filter failure: LOT_SIZE":                               true,
		"Account has insufficient balance for requested action.": true,
		"":                                  false,
		"EAPI:Bad KEYkeyKEYkeyKEYkey":       false,
		"EAPI:Bad a1":                       false,
		"EAPI:Bad a/b+c=":                   false,
		"EAPI:\x1b[m":                       false,
		"EAPI:Bad\nkey":                     false,
		"EAPI:Bad \u202ekey":                false,
		strings.Repeat("KEYkeyKE ", 7):      false,
		strings.Repeat("a ", 11):            false,
		"EAPI" + strings.Repeat(".-", 1000): false,
	} {
		if got := venue.Quotable(text); got != want {
			t.Errorf("Quotable(%q): want %t, got %t", text, want, got)
		}
	}
}
