package execution_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// refusingVenue refuses every list, and its balances too if they have an error.
type refusingVenue struct {
	rigVenue
	venue.SaleLister
	venue.BalanceWatcher
	venue.FillReporter
	account core.Account
}

func (v refusingVenue) Account(context.Context) core.Account                      { return v.account }
func (v refusingVenue) WatchBalances(context.Context, venue.Urgency) core.Account { return v.account }
func (v refusingVenue) BalancesRationed(venue.Urgency) bool                       { return v.account.Err != "" }
func (refusingVenue) WatchPause() time.Duration                                   { return time.Second }
func (refusingVenue) HasRoomToWatch() bool                                        { return true }
func (refusingVenue) TakeLateFill() (string, core.Sale)                           { return "", core.Sale{} }

func (refusingVenue) UrgentTradesSince(context.Context, core.Covered, venue.Urgency) ([]venue.Trade, error) {
	return nil, errors.New("refused")
}

// The owner has cancelled the stop of a position of 1.
func TestInconclusiveLookDelaysAnExitOnlyForAWhile(t *testing.T) {
	for name, c := range map[string]struct {
		owners  fixed.Value
		account core.Account
		want    time.Duration
	}{
		"the balances are refused": {5 * fixed.One, core.Account{Err: "refused"}, 25 * time.Second},
		"the list is refused": {
			5 * fixed.One, core.Account{Base: 5 * fixed.One, Quote: fixed.One}, 25 * time.Second,
		},
		"no coins have left":     {5 * fixed.One, core.Account{Base: 6 * fixed.One, Quote: fixed.One}, 0},
		"the owner has no coins": {0, core.Account{Err: "refused"}, 0},
	} {
		r := newRig()
		r.hold()
		r.Venue = refusingVenue{rigVenue: rigVenue{r}, account: c.account}
		r.bid = 99 * fixed.One
		r.State.Exit = "stop loss"
		r.State.Position.Cancel = core.StopCancel{MS: 1, LastMS: 1, Surplus: c.owners}
		r.Lease = func() core.LeaseState { return core.LeaseHeld }
		r.CommitTook = func() time.Duration { return 0 }
		r.CommitStep = func(*core.Step, *core.State) (uint64, string, error) { return 2, "s", nil }
		for r.now = time.Second; r.now < time.Minute; r.now += time.Second {
			_, err := r.Execute(core.StepObservation{})
			must(t, err)
			if r.State.Open != nil {
				break
			}
		}
		if got := r.now - time.Second; got != c.want {
			t.Errorf("%s: want the sell after %v, got %v", name, c.want, got)
		}
	}
}
