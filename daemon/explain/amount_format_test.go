package explain_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestAmountsHaveTheirCurrencyIfItIsKnown(t *testing.T) {
	eth := explain.UnitsOf("ETH/USD")
	btc := explain.UnitsOf("ETH/BTC")
	none := explain.UnitsOf("")
	stop := core.Step{Tick: 1, Act: &core.Action{Qty: fixed.One, Trigger: 1920 * fixed.One}}
	for _, c := range [][2]string{
		{eth.Money("9598.21544"), "9,598.22 USD"},
		{eth.Money("-61.4"), "-61.40 USD"}, {eth.Money("-999.995"), "-1,000 USD"},
		{eth.Money("0.001234567"), "0.00 USD"}, {eth.Money("-9223372036.854775807"), "-9,223,372,036.85 USD"},
		{eth.PnL("3.1"), "+3.10 USD"}, {eth.PnL("0"), "0 USD"}, {eth.Price("1.234567"), "1.23457 USD"},
		{eth.Quantity("0.25"), "0.25 ETH"}, {eth.Quantity("unknown"), "unknown"}, {none.Money("5"), "5"},
		{explain.Share("-11.599", "200"), " (5.8 % of the capital)"},
		{explain.Share("0", "200"), ""}, {explain.Share("1", ""), ""},
		{eth.Step(&core.Step{Position: stop.Act.Qty, Exit: "StopLoss"}).Superseded().String(),
			"after tick 0: It must sell 1 ETH, because the stop-loss was hit."},
		{eth.Step(&stop).String(), "after tick 1: Ordered an exchange stop for 1 ETH at 1,920 USD."},
		{eth.Money("-0.6"), "-0.60 USD"}, {eth.Money("0.183742"), "0.18 USD"}, {eth.Price("100.1"), "100.10 USD"},
		{btc.Money("1.23456"), "1.23456 BTC"}, {btc.Money("-0.000012345"), "-0.00001235 BTC"},
		{btc.Money("9223372036.854775807"), "9,223,372,036.85 BTC"},
		{explain.UnitsOf("BTC/JPY").Money("1234.5"), "1,235 JPY"},
		{explain.Sentences("sold", "", "taud why shows it", "risk.rules?"), "Sold. taud why shows it. risk.rules?"},
	} {
		if c[0] != c[1] {
			t.Errorf("expected %q, found %q", c[1], c[0])
		}
	}
}
