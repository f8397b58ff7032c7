package plain_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestEachFaultIsFound(t *testing.T) {
	for text, want := range map[string]string{
		"Not buying: risk limit: daily loss": "a chain of colons",
		"The kernel did not buy.":            "an inner word",
		"It has {cooldown} left":             "a placeholder",
		"-0.6 USD":                           "money with one decimal",
		"9598.22 USD":                        "money without a thousands separator",
		"It has lost 0.183742 USD":           "money with fractions of a cent",
		"The balance is 1,200.50.":           "money without its currency",
		"a buy of 111.828136555":             "a number that is not rounded",
	} {
		if got := plain.Faults(text); len(got) != 1 || !strings.HasPrefix(got[0], want) {
			t.Errorf("%q: expected %s, found %q", text, want, got)
		}
	}
}

func TestPlainWordsPass(t *testing.T) {
	plain.Check(t, "tick 5: Not buying until 14:05. Reason: it has lost 28.40 of its 30 USD for the day.\n"+
		"eth: No price (get: dial (tcp): refused). Bought 0.00123456 BTC at 0.123457 USD, cost 1,200 USD.")
}
