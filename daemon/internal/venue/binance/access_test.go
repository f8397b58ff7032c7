package binance_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestAccessNamesACauseOtherThanTheKey(t *testing.T) {
	m := newMarket(t)
	m.fail(fault{Status: 451, Body: apiError(0, "Service unavailable from a restricted location"), Lasting: true})
	m.Account(t.Context())
	if got := m.Access(); !got.Restricted {
		t.Errorf("want a restricted location, got %+v", got)
	}
	m = newMarket(t)
	m.fail(fault{Request: newOrder, Status: 400, Body: apiError(-1121, "Invalid symbol.")})
	m.Do(t.Context(), m.sell())
	if got := m.Access(); !got.Unlisted || got.Refusal != "" {
		t.Errorf("want an unlisted market and no refusal, got %+v", got)
	}
	m = newMarket(t)
	m.fail(fault{Request: testOrder, Status: 400, Body: apiError(-1121, "Invalid symbol.")})
	if got := m.ValidateSell(t.Context(), m.sell()); got.Known {
		t.Errorf("want no verdict on the permission to sell, got %+v", got)
	}
}

func TestStopOfADeniedSymbolIsGivenUpOnlyOnEvidence(t *testing.T) {
	const openOrders = "GET /api/v3/openOrders"
	for name, c := range map[string]struct {
		cancelled bool
		fault     fault
		want      core.Result
	}{
		"it is open":         {want: core.Ambiguous},
		"the balances fail":  {fault: fault{Request: getAccount, Status: 503}, want: core.Ambiguous},
		"the list fails":     {fault: fault{Request: openOrders, Status: 503}, want: core.Ambiguous},
		"the list omits it":  {fault: fault{Request: openOrders, Status: 200, Body: "[]"}, want: core.Ambiguous},
		"its coins are free": {cancelled: true, want: core.NotFound},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t)
			o := m.stop()
			o.Qty = val("0.209291") // not a multiple of the lot step
			m.do(o, core.Pending)
			if c.cancelled {
				m.With((*state).CancelManually)
			}
			m.With(func(s *state) { s.Status = "" })
			m.restart()
			m.clock.Advance(time.Hour)
			if c.fault.Request != "" {
				m.fail(c.fault)
			}
			m.query(o, c.want)
		})
	}
}

func TestStopOfADeniedSymbolIsRecheckedAfterAPause(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.With(func(s *state) { s.Status = "" })
	m.clock.Advance(time.Hour)
	m.query(o, core.Ambiguous)
	m.With((*state).CancelManually)
	m.mentions(m.query(o, core.Ambiguous).Reason, "on hold")
	m.clock.Advance(10 * time.Second)
	m.query(o, core.NotFound)
}

func TestFilledBuyOfADeniedSymbolStaysUnknown(t *testing.T) {
	m := newMarket(t)
	o := m.buy()
	m.Do(t.Context(), o)
	m.With(func(s *state) { s.Status = "" })
	m.restart()
	m.clock.Advance(time.Hour)
	m.query(o, core.Ambiguous)
}
