package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// messagesOf runs a script, and returns the texts that have reached the owner and contain a phrase.
func messagesOf(t *testing.T, text string, prepare func(*world), phrase string) (found []string) {
	s := must(parse(text))
	keep := func(w *world) { found = slices.Clone(w.owner.texts) }
	if f := runPrepared(t, s, s.command(), nil, prepare, keep).failure; f != nil {
		t.Errorf("%s\n%s", f, s.command())
	}
	return slices.DeleteFunc(found, func(text string) bool { return !strings.Contains(text, phrase) })
}

func TestSaleIsAnnouncedAfterTheReceiversOutageAndARestartLong(t *testing.T) {
	tier.Long(t)
	for _, text := range []string{
		"kraken 5s stop notify: hold wait=15s pause fall=700 wait=20s restart wait=3m",
		"kraken 5s stop notify cluster: hold wait=15s pause fall=700 wait=20s crash=clean wait=3m",
	} {
		downAfterTheBuy := func(w *world) { w.owner.outageAfterBuy = 90 * time.Second }
		got := messagesOf(t, text, downAfterTheBuy, "Sold ")
		if len(got) != 1 || !strings.Contains(got[0], "the stop-loss was hit. After fees, the trade lost") {
			t.Errorf("%s: expected one message about the stop-out, found %q", text, got)
		}
	}
}
