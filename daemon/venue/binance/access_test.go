package binance_test

import (
	"testing"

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
}

func TestStopIsNotGivenUpWhileAnUnknownSymbolLocksItsCoins(t *testing.T) {
	m := newMarket(t)
	o := m.stop()
	m.do(o, core.Pending)
	m.fail(fault{Request: "GET /api/v3/order", Status: 400, Body: apiError(-1121, "Invalid symbol."), Lasting: true})
	m.mentions(m.Query(t.Context(), o).Reason, "on hold")
}
