package streamtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// dialect is an exchange's wire format. The Server is locked during each call.
type dialect interface {
	ticker(s *Server) string
	respond(s *Server, c *client, request []byte)
	update(s *Server, c *client)
	// heartbeat is called once a second.
	heartbeat(s *Server, c *client)
}

var dialects = map[string]dialect{
	"kraken":   kraken{},
	"binance":  binance{},
	"coinbase": coinbase{},
	"bitstamp": bitstamp{},
}

func now() string { return time.Now().UTC().Format("2006-01-02T15:04:05.000000Z") }

type kraken struct{}

func (kraken) ticker(s *Server) string {
	return fmt.Sprintf(`{"error":[],"result":{"%s%s":{"a":["%s","1","1.000"],"b":["%s","1","1.000"]}}}`, s.base,
		s.quote, s.ask, s.bid)
}

func (k kraken) respond(s *Server, c *client, request []byte) {
	var r struct {
		Method string
		ID     int64 `json:"req_id"`
		Params struct {
			Channel string
			Symbol  []string
			Trigger string `json:"event_trigger"`
		}
	}
	_ = json.Unmarshal(request, &r) // a malformed request is rejected below
	symbol := s.base + "/" + s.quote
	known := r.Params.Channel == "ticker" && slices.Contains(r.Params.Symbol, symbol)
	reply := func(method, rest string) {
		s.send(c, fmt.Sprintf(`{"method":%q,"req_id":%d,%s"time_in":%[4]q,"time_out":%[4]q}`, method,
			r.ID, rest, now()))
	}
	accepted := fmt.Sprintf(`"result":{"channel":"ticker","symbol":%q},"success":true,`, symbol)
	switch {
	case r.Method == "ping":
		reply("pong", "")
	case r.Method == "subscribe" && known && !c.channels["ticker"]:
		c.channels["ticker"] = true
		c.channels["bbo"] = r.Params.Trigger == "bbo"
		reply(r.Method, accepted)
		if s.sendsPrices() {
			k.send(s, c, "snapshot")
		}
	case r.Method == "unsubscribe" && known && c.channels["bbo"] == (r.Params.Trigger == "bbo"):
		clear(c.channels)
		reply(r.Method, accepted)
	default:
		reply(r.Method, `"error":"Invalid request","success":false,`)
	}
}

// update sends only to clients with the trigger bbo. The default trigger is a trade, and this fake
// has none.
func (k kraken) update(s *Server, c *client) {
	if c.channels["bbo"] {
		k.send(s, c, "update")
	}
}

func (kraken) send(s *Server, c *client, kind string) {
	bid, ask := s.streamed()
	s.send(c, fmt.Sprintf(
		`{"channel":"ticker","type":%q,"data":[{"symbol":"%s/%s","bid":%s,"bid_qty":1.5,"ask":%s,"ask_qty":2.5,`+
			`"last":%[4]s,"volume":900.5,"vwap":%[4]s,"low":%[4]s,"high":%[5]s,"change":0.0,"change_pct":0.0,"timestamp":%[6]q}]}`,
		kind, s.base, s.quote, bid, ask, now()))
}

func (kraken) heartbeat(s *Server, c *client) {
	if c.channels["ticker"] {
		s.send(c, `{"channel":"heartbeat"}`)
	}
}

type binance struct{}

func (binance) ticker(s *Server) string {
	return fmt.Sprintf(`{"symbol":"%s%s","bidPrice":"%s","bidQty":"1.5","askPrice":"%s","askQty":"2.5"}`, s.base,
		s.quote, s.bid, s.ask)
}

// respond sends no snapshot: the first price comes with the next change.
func (binance) respond(s *Server, c *client, request []byte) {
	var r struct {
		Method string
		Params []string
		ID     int64
	}
	if json.Unmarshal(request, &r) != nil || r.Method != "SUBSCRIBE" {
		s.send(c, `{"code":2,"msg":"Invalid request"}`)
		return
	}
	for _, name := range r.Params {
		c.channels[name] = true
	}
	s.send(c, fmt.Sprintf(`{"result":null,"id":%d}`, r.ID))
}

func (binance) update(s *Server, c *client) {
	if bid, ask := s.streamed(); c.channels[strings.ToLower(s.base+s.quote)+"@bookTicker"] {
		s.send(c, fmt.Sprintf(`{"u":%d,"s":"%s%s","b":"%s","B":"1.5","a":"%s","A":"2.5"}`, s.sequence, s.base,
			s.quote, bid, ask))
	}
}

func (binance) heartbeat(s *Server, c *client) {
	if !c.channels[strings.ToLower(s.base+s.quote)+"@kline_1s"] {
		return
	}
	second := time.Now().Unix() * 1000
	s.send(c, fmt.Sprintf(`{"e":"kline","E":%d,"s":%q,"k":{"t":%d,"T":%d,"s":%[2]q,"i":"1s",`+
		`"o":"%[5]s","c":"%[5]s","h":"%[5]s","l":"%[5]s","v":"0","n":0,"x":true}}`,
		time.Now().UnixMilli(), s.base+s.quote, second-1000, second-1, s.bid))
}

type coinbase struct{}

func (coinbase) ticker(s *Server) string {
	return fmt.Sprintf(`{"bids":[["%s","1.5",1]],"asks":[["%s","2.5",1]],"sequence":%d,"time":%q}`, s.bid, s.ask,
		s.sequence, now())
}

func (coinbase) respond(s *Server, c *client, request []byte) {
	var r struct {
		Type     string
		Products []string `json:"product_ids"`
		Channels []string
	}
	product := s.base + "-" + s.quote
	if json.Unmarshal(request, &r) != nil || r.Type != "subscribe" || !slices.Contains(r.Products, product) {
		s.send(c, `{"type":"error","message":"Failed to subscribe"}`)
		return
	}
	var channels []string
	for _, name := range r.Channels {
		c.channels[name] = true
		channels = append(channels, fmt.Sprintf(`{"name":%q,"product_ids":[%q]}`, name, product))
	}
	s.send(c, `{"type":"subscriptions","channels":[`+strings.Join(channels, ",")+`]}`)
	if c.channels["level2_batch"] && s.sendsPrices() {
		c.bid, c.ask = s.streamed()
		s.send(c, fmt.Sprintf(`{"type":"snapshot","product_id":%q,"bids":[["%s","1.5"]],"asks":[["%s","2.5"]]}`,
			product, c.bid, c.ask))
	}
}

func (coinbase) update(s *Server, c *client) {
	if !c.channels["level2_batch"] {
		return
	}
	bid, ask := s.streamed()
	s.send(c, fmt.Sprintf(`{"type":"l2update","product_id":"%s-%s","changes":[["buy","%s","0.0"],["sell","%s","0.0"],`+
		`["buy","%s","1.5"],["sell","%s","2.5"]],"time":%q}`, s.base, s.quote, c.bid, c.ask, bid, ask, now()))
	c.bid = bid
	c.ask = ask
}

func (coinbase) heartbeat(s *Server, c *client) {
	if c.channels["heartbeat"] {
		s.send(c, fmt.Sprintf(`{"type":"heartbeat","last_trade_id":1,"product_id":"%s-%s","sequence":%d,"time":%q}`,
			s.base, s.quote, s.sequence, now()))
	}
}

type bitstamp struct{}

func (bitstamp) ticker(s *Server) string {
	return fmt.Sprintf(`{"timestamp":"%d","bid":"%s","ask":"%s"}`, time.Now().Unix(), s.bid, s.ask)
}

// respond accepts any channel, and sends no snapshot.
func (bitstamp) respond(s *Server, c *client, request []byte) {
	var r struct {
		Event string
		Data  struct{ Channel string }
	}
	if json.Unmarshal(request, &r) != nil || r.Event != "bts:subscribe" {
		s.send(c, `{"event":"bts:error","channel":"","data":{"code":null,"message":"Bad request."}}`)
		return
	}
	c.channels[r.Data.Channel] = true
	s.send(c, fmt.Sprintf(`{"event":"bts:subscription_succeeded","channel":%q,"data":{}}`, r.Data.Channel))
}

func (bitstamp) update(s *Server, c *client) {
	channel := "order_book_" + strings.ToLower(s.base+s.quote)
	if !c.channels[channel] {
		return
	}
	bid, ask := s.streamed()
	s.send(c, fmt.Sprintf(
		`{"data":{"timestamp":"%d","microtimestamp":"%d","bids":[%s],"asks":[%s]},"channel":%q,"event":"data"}`,
		time.Now().Unix(), time.Now().UnixMicro(), s.levels(bid, -bid/1000), s.levels(ask, ask/1000), channel))
}

func (bitstamp) heartbeat(*Server, *client) {}

func (s *Server) levels(best, step fixed.Value) string {
	all := make([]string, s.Levels)
	for i := range all {
		all[i] = `["` + (best + fixed.Value(i)*step).String() + `","1.50000000"]`
	}
	return strings.Join(all, ",")
}
