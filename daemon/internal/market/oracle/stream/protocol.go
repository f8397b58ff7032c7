package stream

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/timestamp"
)

// protocols returns each exchange's protocol, for one connection to one market.
var protocols = map[string]func(base, quote string) protocol{
	"binance": binance, "bitstamp": bitstamp, "coinbase": coinbase, "kraken": kraken,
}

// protocol is what differs between the exchanges.
type protocol struct {
	subscribe string
	// unsubscribe, if set, is sent before subscribing again to get a fresh snapshot of a quiet
	// market.
	unsubscribe string
	// ping, if set, is sent once a second.
	ping string
	// spread is the window over which reconnects are randomized, so that agents do not all
	// reconnect at once.
	spread   time.Duration
	maxBytes int64
	// parse returns a zero message for one that it does not know, because exchanges add new kinds.
	parse func(data []byte) (message, *remote.Failure)
}

// message is what an exchange's message means. One with a time and no price is a heartbeat.
type message struct {
	hasPrice bool
	bid, ask fixed.Value
	// timeMS is the exchange's time in Unix milliseconds, and sequence orders the prices. Each is zero
	// if the message has none.
	timeMS, sequence int64
	// reconnect is set if the exchange is about to close the connection.
	reconnect bool
}

// The failures of the parsers. None quotes the server.
var (
	errMalformed = &remote.Failure{Code: remote.JSON, Detail: "a message does not have the documented form"}
	errRejected  = &remote.Failure{
		Code:   remote.Status,
		Detail: "the exchange rejected the subscription; check spec.market",
	}
	errMaintenance = &remote.Failure{Code: remote.Status, Detail: "the exchange is in maintenance"}
	errTooDeep     = &remote.Failure{Code: remote.Size, Detail: fmt.Sprintf("the book exceeds %d levels", maxLevels)}
	errOtherMarket = &remote.Failure{Code: remote.Price, Detail: "a message is about another market"}
	errOutOfOrder  = &remote.Failure{Code: remote.Time, Detail: "a price is out of order"}
)

// price is a JSON number, or a string with one. It is truncated like a polled price.
type price fixed.Value

func (p *price) UnmarshalJSON(data []byte) error {
	v, err := fixed.ParseTruncate(string(bytes.Trim(data, `"`)))
	*p = price(v)
	return err
}

// unixMS is a time that timestamp.Parse accepts, in Unix milliseconds.
type unixMS int64

func (t *unixMS) UnmarshalJSON(data []byte) error {
	ms, ok := timestamp.Parse(string(bytes.Trim(data, `"`)))
	if !ok {
		return errMalformed
	}
	*t = unixMS(ms)
	return nil
}

// quoted returns text as a JSON string.
func quoted(text string) string {
	data, _ := json.Marshal(text) // a string never fails
	return string(data)
}
