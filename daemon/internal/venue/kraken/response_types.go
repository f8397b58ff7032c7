package kraken

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// An amount keeps the text of any JSON value. IDs use it too, so that one of an unexpected JSON
// type is not mistaken for missing.
type amount = spot.Amount

// order is the exchange's description of an order, as far as it is read.
type order struct {
	ClientID amount `json:"cl_ord_id"`
	Status   string `json:"status"`
	Reason   string `json:"reason"`
	Descr    struct {
		Pair string `json:"pair"`
		Side string `json:"type"`
		Type string `json:"ordertype"`
		// Leverage is a ratio such as 2:1 for a margin order, which trades no coins of the account.
		Leverage string `json:"leverage"`
		// Price is the limit. For a stop-limit order it is the trigger, and Price2 is the limit.
		Price  amount `json:"price"`
		Price2 amount `json:"price2"`
	} `json:"descr"`
	Volume    amount `json:"vol"`
	Executed  amount `json:"vol_exec"`
	Cost      amount `json:"cost"`
	Average   amount `json:"price"`
	Fee       amount `json:"fee"`
	Flags     string `json:"oflags"`
	OpenTime  amount `json:"opentm"`
	CloseTime amount `json:"closetm"`
	// Misc is a list of words, separated by commas. It has "stopped" once a stop has triggered.
	Misc string `json:"misc"`
}

type (
	serverTime struct {
		UnixTime amount `json:"unixtime"`
	}
	balance struct {
		Balance amount `json:"balance"`
		Held    amount `json:"hold_trade"`
	}
	// balances are by asset. An account that never had a deposit has none.
	balances map[string]balance
	asset    struct {
		AlternateName string `json:"altname"`
		Decimals      amount `json:"decimals"`
	}
	pair struct {
		name     string      // the pair's name in orders
		askedAs  string      // its name in the configuration
		tick     fixed.Value // every price is a multiple of it
		lotStep  fixed.Value // and every quantity of this
		baseUnit fixed.Value // see core.Account.BaseUnit

		Base          string `json:"base"`
		Quote         string `json:"quote"`
		PairDecimals  amount `json:"pair_decimals"`
		LotDecimals   amount `json:"lot_decimals"`
		LotMultiplier amount `json:"lot_multiplier"`
		OrderMinimum  amount `json:"ordermin"`
		CostMinimum   amount `json:"costmin"`
		TickSize      amount `json:"tick_size"`
		Status        string `json:"status"`
		AlternateName string `json:"altname"`
		WebSocketName string `json:"wsname"`
	}
	placed struct {
		TxIDs []string `json:"txid"`
	}
	cancelled struct {
		Count   amount `json:"count"`
		Pending bool   `json:"pending"`
	}
	openOrders struct {
		Open map[string]order `json:"open"`
		// whole is set by openWith if no filter was used.
		whole bool
	}
	closedOrders struct {
		Closed map[string]order `json:"closed"`
		// Count is 0 if the request asks for a cursor, or for no count.
		Count  amount `json:"count"`
		Cursor struct {
			Next amount `json:"next"` // empty on the last page
		} `json:"cursor"`
	}
)

// decode parses a response. It returns the exchange's own error, or decodes the result into into.
// An undocumented format is a failure with an unknown outcome. A member of an unexpected type is
// skipped, so callers must check for missing values.
func decode(body []byte, into any) *failure {
	var envelope struct {
		Errors []string        `json:"error"`
		Result json.RawMessage `json:"result"`
	}
	if err := json.Unmarshal(body, &envelope); err != nil {
		return &failure{sent: true, text: "the response is not valid JSON"}
	}
	hasResult := !slices.Contains([]string{"", "null", "{}", "[]"}, string(envelope.Result))
	if envelope.Errors == nil && !hasResult {
		return &failure{sent: true, text: "the response has no error list"}
	}
	if f := classify(envelope.Errors); f != nil {
		if hasResult { // an error together with a result is not a definite rejection
			f.rejected = false
			f.undocumented = false
		}
		return f
	}
	switch into.(type) {
	case *balances, *map[string]pair, *map[string]order, *placed:
		if !hasResult && len(envelope.Errors) == 0 {
			return nil // an empty list
		}
	}
	_ = json.Unmarshal(envelope.Result, into) // it skips a member of another type, and decodes the rest
	if !hasResult || envelope.Result[0] != '{' || lacksList(into) {
		return &failure{sent: true, text: "the result does not have the documented format"}
	}
	return nil
}

// lacksList reports whether a result lacks its list of orders, or has an unreadable entry. Such a
// result is no proof that an order does not exist.
func lacksList(result any) bool {
	var list map[string]order
	switch r := result.(type) {
	case *openOrders:
		list = r.Open
	case *closedOrders:
		list = r.Closed
	default:
		return false
	}
	for _, x := range list {
		if x == (order{}) {
			return true
		}
	}
	return list == nil
}

// lot returns the pair's rules for a quantity. A minimum that the exchange does not state is 0.
func (p *pair) lot() core.Lot {
	qty, _ := p.OrderMinimum.Up()
	notional, _ := p.CostMinimum.Up()
	return core.Lot{Step: p.lotStep, MinQty: qty, MinNotional: notional}
}

// lists reports whether x may be an order in this pair. The exchange describes orders by the pair's
// alternate name.
func (p *pair) lists(x *order) bool {
	return slices.Contains([]string{"", p.name, p.AlternateName, p.askedAs}, x.Descr.Pair) || p.AlternateName == ""
}

// normal returns a client order ID in our format. The exchange may return it as a long UUID.
func normal(id amount) string { return strings.ToLower(strings.ReplaceAll(string(id), "-", "")) }

// split sums the balances with these names, and returns the available part and the part held by
// open orders. It sums first, because a hold and its coins may be listed under different names. A
// missing name counts as 0.
func (all balances) split(names ...string) (free, held fixed.Value, err error) {
	var total, holds big.Rat
	for _, name := range names {
		b, listed := all[name]
		if !listed {
			continue
		}
		if err := cmp.Or(addTo(&total, b.Balance), addTo(&holds, cmp.Or(b.Held, "0"))); err != nil {
			return 0, 0, err
		}
	}
	if holds.Sign() < 0 {
		holds.SetInt64(0)
	}
	free = venue.Balance(new(big.Rat).Sub(&total, &holds))
	return free, venue.Balance(&total) - free, nil
}

// addTo adds the amount to sum exactly, however large it is.
func addTo(sum *big.Rat, a amount) error {
	if _, err := venue.ParseBalance(string(a)); err != nil {
		return err
	}
	exact, _ := new(big.Rat).SetString(string(a)) // ParseBalance has checked it
	sum.Add(sum, exact)
	return nil
}
