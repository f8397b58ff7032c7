package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	otherAccountKey = "OTHERotherOTHERotherOTHER"
	// agentMark is core.OrderIDMark. It is repeated here, because orders that rest at an exchange keep it.
	agentMark = "7a0dae"
)

// The kinds of response that can be wrong for a while.
const (
	// emptyBalances lists no asset.
	emptyBalances = "balances"
	// falseCancel shows an open order as cancelled, in the response to a query of that order.
	falseCancel = "cancelled"
	// falseMiss shows an order that has filled as expired without a fill, in every response.
	falseMiss = "unfilled"
	// falseAbsence finds no order by its ID.
	falseAbsence = "notfound"
	// emptyLists lists neither open nor closed orders.
	emptyLists = "lists"
)

// twoAccounts is an exchange with the agent's account, whose books it shows, and another one.
type twoAccounts struct {
	app
	other app
	// key is the only valid API key of the agent's account.
	key string
	// wrong is the kind of response that is wrong now, or "".
	wrong string
	// otherUsed is when the other account got its first request since a change of the key, or zero.
	otherUsed time.Time
	// otherOrders counts the orders and cancels that were sent to the other account.
	otherOrders int
}

func (x *twoAccounts) quote(bid, depth fixed.Value, status string) {
	x.app.quote(bid, depth, status)
	x.other.quote(bid, depth, status)
}

// ServeHTTP passes a request to the account of its key. Both accounts' servers know only apiKey.
func (x *twoAccounts) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	body := must(io.ReadAll(r.Body))
	r.Body = io.NopCloser(bytes.NewReader(body))
	account := x.app
	for _, header := range []string{"API-Key", "X-Mbx-Apikey"} {
		switch r.Header.Get(header) {
		case "":
		case x.key:
			r.Header.Set(header, apiKey)
		case otherAccountKey:
			r.Header.Set(header, apiKey)
			account = x.other
			x.noteOtherRequest(r, body)
		default:
			r.Header.Set(header, "revoked")
		}
	}
	response := httptest.NewRecorder()
	account.ServeHTTP(response, r)
	x.falsify(response, r.Method+" "+r.URL.Path, bytes.Contains(body, []byte("cl_ord_id")))
	maps.Copy(rw.Header(), response.Header())
	rw.WriteHeader(response.Code)
	must(rw.Write(response.Body.Bytes()))
}

func (x *twoAccounts) noteOtherRequest(r *http.Request, body []byte) {
	x.otherUsed = cmp.Or(x.otherUsed, time.Now())
	if _, sent := classify(r, body); sent != nil {
		x.otherOrders++
	}
}

// emptyListOf has the empty response of each request that lists orders.
var emptyListOf = map[string]string{
	"POST /0/private/OpenOrders":   `{"error": [], "result": {"open": {}}}`,
	"POST /0/private/ClosedOrders": `{"error": [], "result": {"closed": {}, "count": 0}}`,
	"GET /api/v3/openOrders":       `[]`,
	"GET /api/v3/allOrders":        `[]`,
}

const (
	krakenQuery  = "POST /0/private/QueryOrders"
	binanceQuery = "GET /api/v3/order"
)

// falsify makes the response to a request wrong, if it is of the kind x.wrong. byID is set for a
// request to Kraken that names a client order ID.
func (x *twoAccounts) falsify(response *httptest.ResponseRecorder, request string, byID bool) {
	emptyList, isList := emptyListOf[request]
	switch {
	case isList && x.wrong == emptyLists, isList && byID && x.wrong == falseAbsence:
		response.Body = bytes.NewBufferString(emptyList)
	case request == krakenQuery && x.wrong == falseAbsence:
		response.Body = bytes.NewBufferString(`{"error": ["EOrder:Invalid order"]}`)
	case request == binanceQuery && x.wrong == falseAbsence:
		response.Code = http.StatusBadRequest
		response.Body = bytes.NewBufferString(`{"code": -2013, "msg": "Order does not exist."}`)
	case (request == krakenQuery || request == binanceQuery) && x.wrong == falseCancel:
		editObjects(response, showAsCancelled)
	case x.wrong == falseMiss:
		editObjects(response, showAsUnfilled)
	}
}

// editObjects calls edit for each object of a JSON response.
func editObjects(response *httptest.ResponseRecorder, edit func(map[string]any)) {
	var visit func(any)
	visit = func(value any) {
		members, _ := value.([]any)
		if object, ok := value.(map[string]any); ok {
			edit(object)
			members = slices.Collect(maps.Values(object))
		}
		for _, member := range members {
			visit(member)
		}
	}
	var document any
	decoder := json.NewDecoder(response.Body)
	decoder.UseNumber()
	check(decoder.Decode(&document))
	visit(document)
	response.Body = bytes.NewBuffer(must(json.Marshal(document)))
}

func showAsCancelled(o map[string]any) {
	switch o["status"] {
	case "open":
		maps.Copy(o, map[string]any{"status": "canceled", "reason": "User requested", "closetm": o["opentm"]})
	case "NEW":
		o["status"] = "CANCELED"
	}
}

func showAsUnfilled(o map[string]any) {
	switch o["status"] {
	case "closed":
		maps.Copy(o, map[string]any{"status": "canceled", "vol_exec": "0", "cost": "0", "fee": "0", "price": "0"})
	case "FILLED":
		maps.Copy(o, map[string]any{"status": "EXPIRED", "executedQty": "0", "cummulativeQuoteQty": "0"})
		if o["fills"] != nil {
			o["fills"] = []any{}
		}
	}
}

// foreignOrder is a sell that another client has placed on the account. books.orders omits it.
type foreignOrder struct {
	id string
	// trigger is 0 for a limit order.
	qty, trigger, limit fixed.Value
	// cancelled is set if it has ended without a fill.
	cancelled bool
}

func (k kraken) placeForeign(f foreignOrder) {
	o := krakentest.Order{ClientID: f.id, Pair: k.pair, Side: "sell", Volume: f.qty, Trigger: f.trigger, Limit: f.limit}
	if f.trigger > 0 {
		o.Type = "stop-loss-limit"
	}
	if txid := k.Place(o); f.cancelled {
		k.Cancel(txid)
	}
}

func (x binance) placeForeign(f foreignOrder) {
	o := &binancetest.Order{
		PlacedAs: f.id, ClientID: f.id, Side: "SELL", Type: "LIMIT", TimeInForce: "GTC", Status: "NEW",
		Qty: f.qty, Price: f.limit, Trigger: f.trigger, Time: time.Now().UnixMilli(), Manual: true,
	}
	if f.trigger > 0 {
		o.Type = "STOP_LOSS_LIMIT"
	}
	if f.cancelled {
		o.Status = "CANCELED"
	}
	x.With(func(s *binancetest.State) { s.Orders = append(s.Orders, o) })
}

// markedID returns a client order ID of an agent, which ends with the hexadecimal digits of suffix.
func markedID(suffix string) string {
	return agentMark + strings.Repeat("5", 32-len(agentMark)-len(suffix)) + suffix
}
