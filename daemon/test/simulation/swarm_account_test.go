package simulation

import (
	"bytes"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file adds two conditions to the swarm's ordinary days, and judges the stop of a late buy.

const (
	// dustFault puts that quantity into the account, which is too little for an order.
	dustFault = "dust"
	// noCostFault shows every cost as 0 for that long after each fill.
	noCostFault = "nocost"
)

// lateStopTime is how long a buy may lack its stop if only its status or its cost is late.
const lateStopTime = 5 * time.Second

// drawAccountConditions draws dust for an account without other coins, and costs of 0.
func (c *trial) drawAccountConditions(seed uint64) {
	r := rand.New(rand.NewPCG(seed, 23))
	if !c.has(ownersCoins) && chance(r, 70) {
		c.faults = append(c.faults, swarmFault{dustFault, noSource, pick(r, "0.00000003", "0.00001", "0.00009")})
	}
	if chance(r, 30) {
		c.faults = append(c.faults, swarmFault{noCostFault, noSource, pick(r, "2s", "20s", "20s", "50s")})
	}
}

// giveOwner changes how many of the account's coins are the owner's, and returns the name of their asset.
func (s *swarmWorld) giveOwner(qty fixed.Value) (asset string) {
	switch x := s.exchange.(type) {
	case kraken:
		x.foreign += qty
		s.exchange = x
		return "XETH"
	case binance:
		x.foreign += qty
		s.exchange = x
	}
	return "ETH"
}

func (s *swarmWorld) depositDust() {
	if f, found := s.trial.fault(dustFault); found {
		qty := fixed.MustParse(f.arg)
		asset := s.giveOwner(qty)
		s.exchange.(app).transfer(asset, qty)
	}
}

// lastFill is the account's cash after the latest fill, and when a response first followed that fill.
type lastFill struct {
	cash fixed.Value
	at   time.Time
}

// serveWithoutCosts serves a request to the venue under noCostFault.
func (s *swarmWorld) serveWithoutCosts(rw http.ResponseWriter, r *http.Request, body []byte) {
	response := httptest.NewRecorder()
	s.serveExchange(response, r, body)
	if cash := s.exchange.books().cash; cash != s.lastFill.cash {
		s.lastFill = lastFill{cash, time.Now()}
	}
	text := response.Body.Bytes()
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var document any
	f, _ := s.trial.fault(noCostFault)
	if time.Since(s.lastFill.at) < duration(f.arg) && decoder.Decode(&document) == nil {
		hideCosts(document)
		text = must(json.Marshal(document))
	}
	maps.Copy(rw.Header(), response.Header())
	rw.WriteHeader(response.Code)
	_, _ = rw.Write(text) // The daemon may have given up.
}

// costMembers has the members that show a cost, by a member that only their kind of object has.
var costMembers = map[string][]string{
	"vol_exec":    {"cost", "price", "fee"},
	"executedQty": {"cummulativeQuoteQty"},
	"commission":  {"price", "quoteQty"},
}

func hideCosts(document any) {
	switch v := document.(type) {
	case []any:
		for _, element := range v {
			hideCosts(element)
		}
	case map[string]any:
		for name, member := range v {
			hideCosts(member)
			for _, cost := range costMembers[name] {
				v[cost] = "0.00000"
			}
		}
	}
}

// balancesShowBuy reports whether nothing keeps the balances from showing at once that a buy has filled whole.
func (c trial) balancesShowBuy() bool {
	hinders := func(f swarmFault) bool {
		return f.name == "oldbalances" || !f.isOrdinary() && c.has(earlyFaults)
	}
	return !slices.ContainsFunc(c.faults, hinders)
}

// awaitStopOfLateBuy judges whether a buy gets its exchange stop although its status or its cost is late.
func (s *swarmWorld) awaitStopOfLateBuy(tr *trade) {
	late := s.trial.has(lateBuy) && s.trial.balancesShowBuy() || s.trial.hasFault(noCostFault) && !s.trial.has(lateBuy)
	if !late || s.trial.has(earlyFaults) || !s.stopIsDue(tr) {
		return
	}
	limit := lateStopTime
	if s.trial.hasFault("spikes") {
		limit = swapTime
	}
	s.judgeFirstStop(tr, limit)
}
