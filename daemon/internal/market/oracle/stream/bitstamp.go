package stream

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// bitstamp reads the channel order_book of https://www.bitstamp.net/websocket/v2/. Each message has
// the best hundred levels of both sides.
func bitstamp(base, quote string) protocol {
	channel := "order_book_" + strings.ToLower(base+quote)
	return protocol{
		subscribe: `{"event":"bts:subscribe","data":{"channel":` + quoted(channel) + `}}`,
		spread:    5 * time.Second, maxBytes: remote.MaxDocumentBytes,
		parse: func(data []byte) (message, *remote.Failure) { return parseBitstamp(channel, data) },
	}
}

func parseBitstamp(channel string, data []byte) (message, *remote.Failure) {
	var m struct {
		Event, Channel string
		Data           struct {
			Micros     int64       `json:"microtimestamp,string"`
			Bids, Asks [1][1]price // the best level's price; the rest is skipped
		}
	}
	switch err := json.Unmarshal(data, &m); {
	case m.Event == "bts:request_reconnect": // its data is a string, which is no error here
		return message{reconnect: true}, nil
	case m.Event == "bts:error":
		return message{}, errRejected
	case m.Event != "" && m.Event != "data":
		return message{}, nil
	case err != nil || m.Data.Micros < 1000:
		return message{}, errMalformed
	case m.Channel != channel:
		return message{}, errOtherMarket
	}
	d := m.Data
	return message{
		hasPrice: true,
		bid:      fixed.Value(d.Bids[0][0]),
		ask:      fixed.Value(d.Asks[0][0]),
		timeMS:   d.Micros / 1000,
		sequence: d.Micros,
	}, nil
}
