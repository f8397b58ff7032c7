package stream

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
)

// A snapshot has the whole order book in one message. The limits apply before decoding, which can
// use 24 times a message's size in memory.
const (
	maxSnapshotBytes = 8 << 20
	maxLevels        = 250_000
	maxChangesBytes  = 256 << 10
)

// coinbase maintains the order book from the "level2_batch" channel of
// https://docs.cdp.coinbase.com/exchange. The "ticker" channel updates only on trades, and "level2"
// needs an API key.
func coinbase(base, quote string) protocol {
	b := &coinbaseBook{product: base + "-" + quote}
	return protocol{
		subscribe: `{"type":"subscribe","channels":["level2_batch","heartbeat"],"product_ids":[` +
			quoted(b.product) + `]}`,
		// Spread the reconnects widely, because Coinbase allows eight connections a second per IP
		// address.
		spread:   20 * time.Second,
		maxBytes: maxSnapshotBytes, parse: b.parse,
	}
}

// coinbaseBook has the prices at which there are orders. Sizes are not needed.
type coinbaseBook struct {
	product     string
	hasSnapshot bool
	bids, asks  side
	changedMS   int64 // the time of the last change
}

func (b *coinbaseBook) parse(data []byte) (message, *remote.Failure) {
	if bytes.Count(data, []byte(",")) > 2*maxLevels { // a level has a price and a size
		return message{}, errTooDeep
	}
	var m struct {
		Type       string
		Product    string `json:"product_id"`
		Time       unixMS
		Bids, Asks [][1]level
		Changes    json.RawMessage
	}
	switch err := json.Unmarshal(data, &m); {
	case m.Type == "error":
		return message{}, errRejected
	case !slices.Contains([]string{"", "heartbeat", "snapshot", "l2update"}, m.Type):
		return message{}, nil
	case err != nil || m.Type == "":
		return message{}, errMalformed
	case m.Product != b.product:
		return message{}, errOtherMarket
	case m.Type == "heartbeat":
		return message{timeMS: int64(m.Time)}, nil
	case m.Type == "snapshot": // it is current, however long ago it changed
		b.bids = newSide(m.Bids, 1)
		b.asks = newSide(m.Asks, -1)
		b.hasSnapshot = true
		return b.top(0)
	case !b.hasSnapshot:
		return message{}, nil
	case int64(m.Time) < b.changedMS: // no later change would repair the book
		return message{}, errOutOfOrder
	}
	b.changedMS = int64(m.Time)
	var changes [][3]string // side, price, size
	if len(m.Changes) > maxChangesBytes || json.Unmarshal(m.Changes, &changes) != nil {
		return message{}, errMalformed
	}
	for _, change := range changes {
		if !b.change(change[0], change[1], change[2]) {
			return message{}, errMalformed
		}
	}
	return b.top(int64(m.Time))
}

// change applies one change, and reports whether it is well-formed.
func (b *coinbaseBook) change(direction, price, size string) bool {
	at, err := parseLevel(price)
	if err != nil || size == "" || strings.Trim(size, "0123456789.") != "" {
		return false
	}
	hasOrders := strings.Trim(size, "0.") != ""
	switch direction {
	case "buy":
		b.bids.set(at, hasOrders)
	case "sell":
		b.asks.set(-at, hasOrders)
	default:
		return false
	}
	return true
}

func (b *coinbaseBook) top(timeMS int64) (message, *remote.Failure) {
	if len(b.bids)+len(b.asks) > maxLevels {
		return message{}, errTooDeep
	}
	return message{hasPrice: true, bid: b.bids.best(), ask: -b.asks.best(), timeMS: timeMS, sequence: timeMS}, nil
}

// level is a price in the order book. It is zero if it overflows fixed.Value: real books contain
// such asks.
type level fixed.Value

func (l *level) UnmarshalJSON(data []byte) (err error) {
	*l, err = parseLevel(string(bytes.Trim(data, `"`)))
	return err
}

// parseLevel rejects a price with more than nine decimals. Truncated, two levels would become one.
func parseLevel(text string) (level, error) {
	v, err := fixed.ParseJSONNumber(text)
	switch {
	case errors.Is(err, fixed.ErrOverflow):
		return 0, nil
	case err != nil || v < 0:
		return 0, errMalformed
	}
	return level(v), nil
}

// side holds the bids or the negated asks of an order book, in ascending order. So the best price
// is last, where inserting and deleting are cheap.
type side []level

func newSide(levels [][1]level, sign level) side {
	s := make(side, 0, len(levels))
	for _, l := range levels {
		if l[0] != 0 {
			s = append(s, sign*l[0])
		}
	}
	slices.Sort(s)
	return slices.Compact(s)
}

func (s *side) set(at level, hasOrders bool) {
	switch i, found := slices.BinarySearch(*s, at); {
	case hasOrders && !found && at != 0:
		*s = slices.Insert(*s, i, at)
	case !hasOrders && found:
		*s = slices.Delete(*s, i, i+1)
	}
}

// best returns zero for an empty side.
func (s *side) best() fixed.Value {
	if len(*s) == 0 {
		return 0
	}
	return fixed.Value((*s)[len(*s)-1])
}
