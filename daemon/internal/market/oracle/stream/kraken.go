package stream

import (
	"encoding/json"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// kraken reads the ticker channel of https://docs.kraken.com/api/docs/websocket-v2/ticker. The
// trigger bbo (best bid and offer) makes it update on quotes, not only on trades.
func kraken(base, quote string) protocol {
	p := &krakenParser{symbol: base + "/" + quote}
	params := `"params":{"channel":"ticker","event_trigger":"bbo","symbol":[` + quoted(p.symbol) + `]}}`
	return protocol{
		subscribe:   `{"method":"subscribe",` + params,
		unsubscribe: `{"method":"unsubscribe",` + params,
		ping:        `{"method":"ping"}`,
		// Reconnect quickly, before agents fall back to polling: Kraken allows one poll a second
		// per IP address.
		spread:   time.Second,
		maxBytes: remote.MaxDocumentBytes,
		parse:    p.parse,
	}
}

type krakenParser struct {
	symbol string
	// responses counts the pongs and subscribe responses since the last heartbeat or ticker
	// message.
	responses int
}

func (p *krakenParser) parse(data []byte) (message, *remote.Failure) {
	var m struct {
		Method, Channel, Type, Error string
		TimeOut                      unixMS `json:"time_out"`
		Data                         []struct {
			Symbol, System string
			Bid, Ask       price
			Timestamp      unixMS
		}
	}
	if json.Unmarshal(data, &m) != nil {
		return message{}, errMalformed
	}
	switch {
	case m.Error != "":
		return message{}, errRejected
	case m.Method == "pong" || m.Method == "subscribe":
		// Heartbeats have no timestamp, and pongs arrive even without a subscription. So use a
		// response's time only shortly after a heartbeat or ticker message.
		p.responses++
		if p.responses <= 2 {
			return message{timeMS: int64(m.TimeOut)}, nil
		}
	case m.Channel == "heartbeat":
		p.responses = 0
	case m.Channel == "status" && len(m.Data) > 0 && m.Data[0].System == "maintenance":
		return message{}, errMaintenance
	case m.Channel == "ticker" && len(m.Data) > 0:
		t := m.Data[len(m.Data)-1]
		if t.Symbol != p.symbol {
			return message{}, errOtherMarket
		}
		p.responses = 0
		out := message{hasPrice: true, bid: fixed.Value(t.Bid), ask: fixed.Value(t.Ask)}
		if m.Type != "snapshot" { // a snapshot is current, however long ago it changed
			out.timeMS = int64(t.Timestamp)
			out.sequence = int64(t.Timestamp)
		}
		return out, nil
	}
	return message{}, nil
}
