package simulation

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var oneKrakenKey = keying{venue: "kraken", oneKey: true}

// keyings are the ways in which the markets of a file may have keys.
var keyings = []keying{
	{venue: "kraken"}, oneKrakenKey, {venue: "binance"}, {venue: "binance", oneKey: true},
}

// portfolioStep is something that happens to a portfolio.
type portfolioStep struct {
	name string
	do   func(*portfolioWorld)
}

var portfolioHistories = []portfolioStep{
	{"running", func(*portfolioWorld) {}},
	{"restarted", func(a *portfolioWorld) { a.stop(); a.start(fourCoins...) }},
	{"killed", func(a *portfolioWorld) { a.kill(); a.start(fourCoins...) }},
	{"added", func(a *portfolioWorld) { a.stop(); a.start(fiveCoins...) }},
	{"removed", func(a *portfolioWorld) { a.stop(); a.start(fourCoins[1:]...) }},
}

var portfolioExits = []portfolioStep{
	// The exchange stops fill.
	{"fall", func(a *portfolioWorld) { a.setPrice(1935, fiveCoins...) }},
	// The price is below their limits, so the daemon must swap them for sells.
	{"gap", func(a *portfolioWorld) { a.setPrice(1800, fiveCoins...) }},
	{"flatten", func(a *portfolioWorld) {
		for _, coin := range a.held() {
			must(command.Submit(a.stateDir(coin), command.Request{Control: controlcmd.Flatten}))
		}
	}},
}

// exit buys four coins, and expects all that are held 15 s after history to be sold within 10 s.
func (a *portfolioWorld) exit(history, exit portfolioStep) {
	a.start(fourCoins...)
	a.awaitHeld(4, time.Minute)
	time.Sleep(3 * time.Second) // the rate limit has not recovered from the buys
	history.do(a)
	time.Sleep(15 * time.Second)
	a.buying.Store(false)
	if held := a.held(); len(held) < 4 || !slices.Equal(held[:4], fourCoins) {
		a.t.Fatalf("expected no sale before the %s, found only %v held", exit.name, held)
	}
	exit.do(a)
	a.t.Logf("all sold after %v", a.awaitHeld(0, 10*time.Second))
	time.Sleep(15 * time.Second)
	a.stop()
	a.checkBooks()
}

func TestPortfolioSellsAllMarketsWithin10s(t *testing.T) {
	for _, k := range keyings {
		for _, history := range portfolioHistories {
			for _, exit := range portfolioExits {
				if !tier.Runs(t, history.name == "killed" && exit.name == "gap") {
					continue
				}
				t.Run(fmt.Sprintf("%s/%s/%s", k, history.name, exit.name), func(t *testing.T) {
					hardest := history.name == "killed" || k == oneKrakenKey && exit.name == "gap"
					if !hardest {
						tier.Full(t)
					}
					runPortfolio(t, k, func(a *portfolioWorld) { a.exit(history, exit) })
				})
			}
		}
	}
}

func TestPortfolioSellsAllMarketsWithin10sLong(t *testing.T) {
	tier.Long(t)
	TestPortfolioSellsAllMarketsWithin10s(t)
}

// holdFour returns once four markets have held their positions for a minute.
func (a *portfolioWorld) holdFour() {
	a.start(fourCoins...)
	a.awaitHeld(4, time.Minute)
	a.buying.Store(false)
	time.Sleep(time.Minute)
}

func TestFourMarketsOnOneKrakenKeyStartInAGap(t *testing.T) {
	runPortfolio(t, oneKrakenKey, func(a *portfolioWorld) {
		a.holdFour()
		a.kill()
		a.setPrice(1800, fourCoins...)
		a.start(fourCoins...)
		t.Logf("all sold after %v", a.awaitHeld(0, 10*time.Second))
	})
}

func TestFourMarketsOnOneKrakenKeySellAfterAnOutage(t *testing.T) {
	runPortfolio(t, oneKrakenKey, func(a *portfolioWorld) {
		a.holdFour()
		a.overload(true)
		a.setPrice(1800, fourCoins...)
		time.Sleep(time.Minute)
		a.overload(false)
		// It takes about 5 s. Each needless call to the exchange adds 3 s, because of the rate limit.
		t.Logf("all sold after %v", a.awaitHeld(0, 25*time.Second))
	})
}

func TestPortfolioSellsAfterAKillWithOtherSettingsLong(t *testing.T) {
	tier.Long(t)
	killed := portfolioHistories[2]
	gaps := portfolioStep{"gaps", func(a *portfolioWorld) {
		for _, coin := range fourCoins {
			a.setPrice(1800, coin)
			time.Sleep(1300 * time.Millisecond) // so that no two exits are at the same step
		}
	}}
	for _, k := range keyings {
		for name, spec := range map[string]string{
			"usual":   "",
			"no stop": "risk: {exchangeStop: false}",
			"hourly":  "tick: {interval: 1h, deadline: null}",
		} {
			if k == oneKrakenKey && name == "no stop" { // such a file is refused
				continue
			}
			t.Run(fmt.Sprintf("%s/%s", k, name), func(t *testing.T) {
				runPortfolio(t, k, func(a *portfolioWorld) {
					a.spec = spec
					a.exit(killed, gaps)
				})
			})
		}
	}
}

func TestWithdrawalBlocksOnlyBuysThatTheCashCannotPayForLong(t *testing.T) {
	tier.Long(t)
	for _, k := range keyings {
		t.Run(k.String(), func(t *testing.T) {
			runPortfolio(t, k, func(a *portfolioWorld) {
				a.deposit(-260 * fixed.One)
				a.start(fourCoins...)
				a.awaitHeld(4, time.Minute)
				a.expectLog("in cash of the account's agents")

				a.stop()
				a.deposit(-150 * fixed.One)
				a.start(fiveCoins...)
				time.Sleep(time.Minute) // the new market waits for room in a shared rate limit
				a.awaitHeld(4, 0)
				a.expectLog("does not pay for a buy")
				a.deposit(200 * fixed.One)
				a.awaitHeld(5, 2*time.Minute)
			})
		})
	}
}

func TestSubaccountsNeedOnlyTheirOwnCash(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		runPortfolio(t, keying{venue: venue, subaccounts: true}, func(a *portfolioWorld) {
			a.start("BTC", "ETH")
			a.awaitHeld(2, time.Minute)
			if strings.Contains(a.logged(), "in cash of the account's agents") {
				t.Errorf("%s: expected no warning of too little cash, found one", venue)
			}
		})
	}
}

func TestMaxDailyBuysCountsForTheKey(t *testing.T) {
	for _, k := range keyings {
		if !k.oneKey {
			continue
		}
		runPortfolio(t, k, func(a *portfolioWorld) {
			a.write("secrets/btc/allowed-markets", strings.Join(fourCoins, "/USDT ")+"/USDT")
			a.write("secrets/btc/max-daily-buys", "500 USDT")
			a.start(fourCoins...)
			time.Sleep(30 * time.Second)
			a.awaitHeld(2, 0)
			a.expectLog("in max-daily-buys")
		})
	}
}

// The searches for the orders in flight can't be shared, so this is the slowest case of one key. Each
// market needs up to two searches, and the rate limit allows one in about 12 s. The time depends on the
// order in which the markets get their turn, and was between 41 and 108 s in 120 runs.
func TestKrakenSellsAfterAKillDuringTheExitsLong(t *testing.T) {
	tier.Long(t)
	limits := map[keying]time.Duration{{venue: "kraken"}: 30 * time.Second, oneKrakenKey: 150 * time.Second}
	for k, limit := range limits {
		runPortfolio(t, k, func(a *portfolioWorld) {
			a.start(fourCoins...)
			a.awaitHeld(4, time.Minute)
			a.buying.Store(false)
			time.Sleep(time.Minute)
			a.setPrice(1800, fourCoins...)
			for i := 0; i < 100 && strings.Count(a.logged(), "CancelOrder") < 4; i++ {
				time.Sleep(50 * time.Millisecond)
			}
			a.kill()
			a.start(fourCoins...)
			a.t.Logf("%s: %v sold after %v", k, a.held(), a.awaitHeld(0, limit))
		})
	}
}

func TestPreflightPassesFarFromTheExchange(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		runPortfolio(t, keying{venue: venue}, func(a *portfolioWorld) {
			a.detour = 350 * time.Millisecond
			a.spec = "tick: {interval: 1h, deadline: null}"
			a.start("BTC", "ETH")
			a.awaitHeld(2, time.Minute)
		})
	}
}
