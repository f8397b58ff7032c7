package simulation

import (
	"encoding/base64"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	apiKey    = "KEYkeyKEYkeyKEYkeyKEYkey"
	deposit   = 1000 * fixed.One
	spread    = fixed.One / 2
	bnbPrice  = 500 * fixed.One
	ownersETH = fixed.One
)

var apiSecret = base64.StdEncoding.EncodeToString([]byte("SECRETsecretSECRETsecret"))

// exchange is a venue as the world sees it.
type exchange interface {
	http.Handler
	// quote sets the book, and the status as Kraken names it.
	quote(bid, depth fixed.Value, status string)
	// lag delays what the lists of orders show.
	lag(time.Duration)
	// freeLag keeps the coins of an order on hold for that long after the daemon has cancelled it.
	freeLag(time.Duration)
	// cancelStops cancels the open orders, as the user would on the website.
	cancelStops()
	// placeBid places a buy of the user at the top of the book, in the way of the agent's exit.
	placeBid()
	// refuse sets whether orders, validations, cancels and queries get the response of an overload.
	refuse(bool)
	// rateLimited returns how many requests have exceeded the rate limit.
	rateLimited() int
	books() books
}

// books are the exchange's account of what the agent did.
type books struct {
	// coins and cash are the changes of the balances since the start. cash includes fees in BNB.
	coins, cash fixed.Value
	orders      []order
	// manual are the owner's orders.
	manual []order
}

func (b *books) add(manual bool, o order) {
	if manual {
		b.manual = append(b.manual, o)
	} else {
		b.orders = append(b.orders, o)
	}
}

type order struct {
	submission
	open bool
	// goodTillCancelled is set only at Binance, where a stop can become such a limit order.
	goodTillCancelled bool
	qty, cost         fixed.Value
	total             core.Fill // without a price
	// limit and trigger are 0 on paper, and gas elsewhere.
	limit, trigger, gas fixed.Value
}

// entry returns the price of the last buy.
func (b books) entry() fixed.Value {
	for _, o := range slices.Backward(b.orders) {
		if o.side == core.Buy && o.total.Qty > 0 {
			return o.price()
		}
	}
	return 0
}

// lastIsBuy reports whether the agent has sent no order since its last buy.
func (b books) lastIsBuy() bool {
	return len(b.orders) > 0 && b.orders[len(b.orders)-1].side == core.Buy
}

func (b books) open() []order {
	return slices.DeleteFunc(slices.Clone(b.orders), func(o order) bool { return !o.open })
}

func (o *order) price() fixed.Value { return must(o.cost.Div(o.total.Qty, fixed.Floor)) }

// writeSecrets writes the Secrets of the exchange, and of an archive on host, below the folder home.
func (*world) writeSecrets(home, host string) {
	check(archivetest.WriteSecret(home+"/secrets/archive", "https://"+host))
	secret := credential.Dir(home + "/secrets/exchange")
	check(os.MkdirAll(string(secret), 0o700))
	check(os.WriteFile(string(secret.File(credential.APIKey)), []byte(apiKey), 0o600))
	check(os.WriteFile(string(secret.File(credential.PrivateKey)), []byte(apiSecret), 0o600))
}

// newExchange returns the script's exchange.
func newExchange(w *world) exchange {
	var foreign fixed.Value
	if w.has("foreign") {
		foreign = ownersETH
	}
	switch w.venue {
	case chainVenue:
		return w.newChain()
	case "kraken":
		o := krakentest.Options{
			Key:            apiKey,
			Secret:         apiSecret,
			Pair:           "XETHZUSD",
			Base:           "XETH",
			Quote:          "ZUSD",
			LotDecimals:    8,
			PairDecimals:   2,
			FeeBps:         10,
			Balances:       map[string]fixed.Value{"ZUSD": deposit, "XETH": foreign},
			Calls:          20,
			CallsPerSecond: 0.5,
		}
		if w.has("lowtier") {
			o.Calls = 15
			o.CallsPerSecond = 0.33
		}
		return kraken{Server: krakentest.New(o), foreign: foreign}
	case "binance":
		b := binance{binancetest.New(apiKey, apiSecret, time.Now), foreign}
		b.With(func(s *binancetest.State) {
			s.Balances = map[string]fixed.Value{"USDT": deposit, "ETH": foreign, "BNB": fixed.One}
			s.FeeInQuote = !w.has("coinfee")
			if w.has("bnb") {
				s.BNBPrice = bnbPrice
			}
		})
		return b
	}
	return &paper{}
}

type kraken struct {
	*krakentest.Server
	foreign fixed.Value
	// pair, if set, keeps the orders of the account's other markets out of the books.
	pair string
}

func (k kraken) quote(bid, depth fixed.Value, status string) {
	k.SetStatus(status)
	k.SetBook([]krakentest.Level{{Price: bid, Qty: depth}}, []krakentest.Level{{Price: bid + spread, Qty: depth}})
}

func (k kraken) lag(d time.Duration) { k.Lag(d) }

func (k kraken) freeLag(d time.Duration) { k.Change(func(r *krakentest.Rules) { r.FreeLag = d }) }

func (k kraken) rateLimited() int { return k.Exceeded() }

func (k kraken) refuse(all bool) {
	k.Refuse(0)
	if all {
		k.Refuse(krakentest.Orders | krakentest.Validations | krakentest.Cancels | krakentest.Queries)
	}
}

func (k kraken) cancelStops() {
	for _, o := range k.Stops() {
		if k.pair == "" || o.Pair == k.pair {
			k.Cancel(o.TxID)
		}
	}
}

func (k kraken) balance(asset string) fixed.Value         { return k.Balance(asset) }
func (k kraken) transfer(asset string, v fixed.Value)     { k.Add(asset, v) }
func (k kraken) sellManually(qty, limit fixed.Value) bool { return k.SellManually(qty, limit) }
func (k kraken) buyManually(qty fixed.Value)              { k.BuyManually(qty) }
func (k kraken) retractManually()                         { k.RetractManually() }

func (k kraken) hideBalances(hide bool) { k.Change(func(r *krakentest.Rules) { r.Empty = hide }) }

func (k kraken) amendStops(edit func(qty, trigger, limit *fixed.Value)) {
	for _, o := range k.Stops() {
		k.Amend(o.TxID, func(o *krakentest.Order) { edit(&o.Volume, &o.Trigger, &o.Limit) })
	}
}

func (k kraken) placeBid() {
	k.Place(krakentest.Order{Side: "buy", Volume: fixed.One, Limit: fixed.Max})
}

func (k kraken) books() books {
	b := books{coins: k.Balance("XETH") - k.foreign, cash: k.Balance("ZUSD") - deposit}
	for _, o := range k.Orders() {
		if o.Foreign || k.pair != "" && o.Pair != k.pair {
			continue
		}
		b.add(o.Manual, order{
			submission: submission{id: o.ClientID, side: core.Side(o.Side), stop: o.Trigger > 0 && !o.AmendedToSell},
			open:       o.Status == "open", qty: o.Volume, cost: o.Cost, total: core.Fill{Qty: o.Executed, Fee: o.Fee},
			limit: o.Limit, trigger: o.Trigger,
		})
	}
	return b
}

type binance struct {
	*binancetest.Server
	foreign fixed.Value
}

func (x binance) quote(bid, depth fixed.Value, status string) {
	x.With(func(s *binancetest.State) {
		s.Bid = bid
		s.Ask = bid + spread
		s.Depth = depth
		s.Status = "TRADING"
		if status == "cancel_only" {
			s.Status = "HALT"
		}
	})
}

func (x binance) lag(d time.Duration) { x.With(func(s *binancetest.State) { s.Lag = d }) }

func (x binance) freeLag(d time.Duration) { x.With(func(s *binancetest.State) { s.FreeLag = d }) }

func (x binance) rateLimited() (n int) {
	x.With(func(s *binancetest.State) { n = s.RateLimited })
	return n
}

func (x binance) refuse(all bool) {
	x.With(func(s *binancetest.State) {
		s.Refuses = binancetest.Overload{Orders: all, Validations: all, Cancels: all, Queries: all}
	})
}

func (x binance) cancelStops() { x.With((*binancetest.State).CancelManually) }

func (x binance) balance(asset string) (v fixed.Value) {
	x.With(func(s *binancetest.State) { v = s.Balances[asset] })
	return v
}

func (x binance) transfer(asset string, v fixed.Value) {
	x.With(func(s *binancetest.State) { s.Balances[asset] += v })
}

func (x binance) sellManually(qty, limit fixed.Value) (ok bool) {
	x.With(func(s *binancetest.State) { ok = s.SellManually(qty, limit) })
	return ok
}

func (x binance) buyManually(qty fixed.Value) {
	x.With(func(s *binancetest.State) { s.BuyManually(qty) })
}
func (x binance) retractManually() { x.With((*binancetest.State).RetractManually) }

func (x binance) hideBalances(hide bool) {
	x.With(func(s *binancetest.State) {
		s.Listed = nil
		if hide {
			s.Listed = func(free map[string]string) { clear(free) }
		}
	})
}

func (x binance) amendStops(edit func(qty, trigger, limit *fixed.Value)) {
	x.With(func(s *binancetest.State) {
		for _, o := range s.Orders {
			if o.Open() && !o.Manual {
				edit(&o.Qty, &o.Trigger, &o.Price)
			}
		}
	})
}

func (x binance) placeBid() { x.With(func(s *binancetest.State) { s.OwnOrder = true }) }

func (x binance) books() (b books) {
	inQuote := func(bnb fixed.Value) fixed.Value { return must(bnb.Mul(bnbPrice, fixed.Floor)) }
	x.With(func(s *binancetest.State) {
		b.coins = s.Balances["ETH"] - x.foreign
		b.cash = s.Balances["USDT"] - deposit + inQuote(s.Balances["BNB"]-fixed.One)
		for _, o := range s.Orders {
			fees := map[string]fixed.Value{}
			for _, t := range o.Trades {
				fees[t.FeeAsset] += t.Fee
			}
			b.add(o.Manual, order{
				submission: submission{id: o.PlacedAs, side: core.Side(strings.ToLower(o.Side)), stop: o.Trigger > 0},
				open:       o.Open(), qty: o.Qty, cost: o.Cost, limit: o.Price, trigger: o.Trigger,
				goodTillCancelled: o.TimeInForce == "GTC",
				total: core.Fill{
					Qty:      o.Executed,
					Fee:      fees["USDT"],
					BaseFee:  fees["ETH"],
					OtherFee: inQuote(fees["BNB"]),
				},
			})
		}
	})
	return b
}

// paper keeps books for the paper venue, which runs inside the daemon, from the ledger's records.
type paper struct {
	http.Handler // never called
	kept         books
}

func (*paper) quote(_, _ fixed.Value, _ string) {}
func (*paper) lag(time.Duration)                {}
func (*paper) freeLag(time.Duration)            {}
func (*paper) cancelStops()                     {}
func (*paper) placeBid()                        {}
func (*paper) refuse(bool)                      {}
func (*paper) rateLimited() int                 { return 0 }
func (p *paper) books() books                   { return p.kept }

// book adds an outcome. The fallback exit is the only order that has one without being listed.
func (p *paper) book(out *core.Outcome) {
	b := &p.kept
	i := slices.IndexFunc(b.orders, func(o order) bool { return o.id == out.ID })
	if i < 0 {
		i = len(b.orders)
		b.orders = append(b.orders, order{submission: submission{id: out.ID, side: out.Side}})
	}
	o := &b.orders[i]
	o.open = !out.Result.Final()
	o.gas += out.Gas
	b.cash -= out.Gas
	for _, f := range out.Fills {
		cost := must(f.Qty.Mul(f.Price, fixed.Floor))
		o.total.Qty += f.Qty
		o.total.Fee += f.Fee
		o.cost += cost
		if out.Side == core.Buy {
			b.coins += f.Qty
			b.cash = b.cash - cost - f.Fee
		} else {
			b.coins -= f.Qty
			b.cash = b.cash + cost - f.Fee
		}
	}
}
