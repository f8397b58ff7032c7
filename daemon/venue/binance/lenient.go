package binance

import (
	"encoding/json"
	"slices"

	sdk "github.com/adshao/go-binance/v2"
)

// lenient returns the body of a response about orders or trades without the members that the library
// cannot decode, because one of them would fail the whole response. An amount that is needed then
// fails where it is parsed. The members named here stay, because their zero value would be believed.
func lenient(endpoint string, body []byte) []byte {
	switch endpoint {
	case orderEndpoint:
		return decodable[sdk.CreateOrderResponse](body, "orderId")
	case "GET /api/v3/order":
		return decodable[sdk.Order](body, "orderId")
	case "DELETE /api/v3/order":
		return decodable[sdk.CancelOrderResponse](body, "orderId")
	case "GET /api/v3/myTrades":
		return eachDecodable[sdk.TradeV3](body, "orderId", "commissionAsset")
	case "GET /api/v3/openOrders", "GET /api/v3/allOrders":
		return eachDecodable[sdk.Order](body,
			"orderId", "clientOrderId", "time", "status", "side", "type", "timeInForce",
			"price", "stopPrice", "origQty", "executedQty")
	}
	return body
}

// decodable returns an object without the members that do not fit T, except for the needed ones.
func decodable[T any](object []byte, needed ...string) []byte {
	var members map[string]json.RawMessage
	if json.Unmarshal(object, new(T)) == nil || json.Unmarshal(object, &members) != nil {
		return object
	}
	fits := func(name string, value json.RawMessage) bool {
		alone, _ := json.Marshal(map[string]json.RawMessage{name: value}) // it is valid JSON
		return json.Unmarshal(alone, new(T)) == nil
	}
	for name, value := range members {
		switch other := toggleQuotes(value); {
		case fits(name, value):
		case slices.Contains(numbers, name) && fits(name, other):
			members[name] = other
		case !slices.Contains(needed, name):
			delete(members, name)
		}
	}
	object, _ = json.Marshal(members)
	return object
}

// numbers are the members that a fill needs, and that mean the same with and without quotes.
var numbers = []string{"orderId", "origQty", "executedQty", "qty", "price", "commission"}

// toggleQuotes returns 1 for "1", and "1" for 1. Any value that is no number stays as it is.
func toggleQuotes(value json.RawMessage) json.RawMessage {
	var number json.Number
	switch {
	case json.Unmarshal(value, &number) != nil || number == "":
		return value
	case value[0] == '"':
		return json.RawMessage(number)
	}
	return json.RawMessage(`"` + number + `"`)
}

// eachDecodable applies decodable to each object of a list.
func eachDecodable[T any](list []byte, needed ...string) []byte {
	var objects []json.RawMessage
	if json.Unmarshal(list, new([]T)) == nil || json.Unmarshal(list, &objects) != nil {
		return list
	}
	for i, object := range objects {
		objects[i] = decodable[T](object, needed...)
	}
	list, _ = json.Marshal(objects) // it was decoded from JSON
	return list
}
