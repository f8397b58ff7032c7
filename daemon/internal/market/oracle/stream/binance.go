package stream

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// binance reads the stream bookTicker of https://developers.binance.com/docs/binance-spot-api-docs.
// Its messages have no timestamp, so the one-second candles supply it.
func binance(base, quote string) protocol {
	name := strings.ToLower(base + quote)
	return protocol{
		subscribe: `{"method":"SUBSCRIBE","id":1,"params":[` + quoted(name+"@bookTicker") + `,` +
			quoted(name+"@kline_1s") + `]}`,
		spread: 5 * time.Second, maxBytes: remote.MaxDocumentBytes,
		parse: func(data []byte) (message, *remote.Failure) { return parseBinance(base+quote, data) },
	}
}

func parseBinance(symbol string, data []byte) (message, *remote.Failure) {
	var m struct {
		Event    string `json:"e"`
		Time     unixMS `json:"E"`
		Symbol   string `json:"s"`
		UpdateID int64  `json:"u"`
		Bid      price  `json:"b"`
		Ask      price  `json:"a"`
		// BidQty and AskQty must be declared: encoding/json ignores case, and would otherwise
		// decode "B" and "A" as the prices "b" and "a".
		BidQty string `json:"B"`
		AskQty string `json:"A"`
		// An error message has either Code or Error.
		Code  *int
		Error *struct{}
	}
	switch err := json.Unmarshal(data, &m); {
	case m.Event == "serverShutdown":
		return message{reconnect: true}, nil
	case m.Event != "" && m.Event != "kline": // its members may have other types
		return message{}, nil
	case err != nil:
		return message{}, errMalformed
	case m.Code != nil || m.Error != nil:
		return message{}, errRejected
	case m.Symbol == "":
		return message{}, nil
	case m.Symbol != symbol:
		return message{}, errOtherMarket
	case m.Event == "kline":
		return message{timeMS: int64(m.Time)}, nil
	}
	return message{hasPrice: true, bid: fixed.Value(m.Bid), ask: fixed.Value(m.Ask), sequence: m.UpdateID}, nil
}
