package execution_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// lateExchange has a fee of 1 %, and never reports a fill.
type lateExchange struct {
	rigVenue
	account core.Account
}

func (v lateExchange) Account(context.Context) core.Account { return v.account }
func (lateExchange) TakerRate() fixed.Value                 { return fixed.One / 100 }

func (lateExchange) ReportedFill(context.Context, venue.Order) (core.Fill, bool) {
	return core.Fill{}, false
}

// The buy is of 1 with a limit of 100, and the cash before it is unknown.
func TestLateBuyIsBookedFromTheBalanceAtItsHighestCost(t *testing.T) {
	for name, c := range map[string]struct {
		base, unit, position, cash string
	}{
		"all coins":                         {"1", "0.0001", "1", "899"},
		"the fee is taken in coins":         {"0.99", "0.0001", "0.99", "900"},
		"a part":                            {"0.5", "0.0001", "0", "1000"},
		"no coins, and a balance of wholes": {"0", "1", "0", "1000"},
	} {
		r := newRig()
		r.Venue = lateExchange{rigVenue{r}, core.Account{
			Base: fixed.MustParse(c.base), BaseUnit: fixed.MustParse(c.unit),
		}}
		r.Raise = func(_ core.AnomalyCode, detail string) { t.Errorf("%s: want no anomaly, got %s", name, detail) }
		r.Params.Costs.FeeBpsBuy = 100
		r.State.Covered.MS = 1
		r.open(core.Buy)
		must(t, r.Poll(t.Context()))
		s := r.State
		waits := c.position == "0"
		if s.Position.Qty.String() != c.position || s.Cash.String() != c.cash || (s.Open != nil) != waits {
			t.Errorf("%s: want %s coins and %s in cash, got %s, %s and the order %+v",
				name, c.position, c.cash, s.Position.Qty, s.Cash, s.Open)
		}
	}
}
