package portfolio_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

func TestKeySharingBetweenMarkets(t *testing.T) {
	for _, c := range []struct {
		venue   string
		markets int
		stop    bool
		want    string
	}{
		{"binance", 20, false, "<nil>"},
		{"kraken", 5, true, "<nil>"},
		{"kraken", 6, true, "at most 5 markets; make a key for each market"},
		{"kraken", 2, false, "without spec.risk.exchangeStop"},
	} {
		one := configtest.New(t, config.Machine{}, configtest.Live, fmt.Sprintf(`
market: ETH/USDT
economics: {tradeQuantity: "0.1"}
oracle: {sources: [{name: feed, http: {url: "https://feed.example", price: $.p}}]}
venue: {%s: {secretRef: {name: exchange}}}
risk: {stopLossBps: 300, exchangeStop: %t}
`, c.venue, c.stop))
		err := portfolio.Check(slices.Repeat([]*config.Config{one}, c.markets))
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("expected %+v, found %v", c, err)
		}
	}
}
