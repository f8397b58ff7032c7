package spot_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

func TestValidationsJudgeOnlyWhatTheyAskAbout(t *testing.T) {
	passed := venue.Known("")
	rejected := venue.Known("no")
	failed := venue.Failed[string](errors.New("no"))
	for kind, want := range map[spot.Kind][3]venue.Fact[string]{
		spot.Unknown:     {failed, failed, failed},
		spot.TryLater:    {failed, failed, failed},
		spot.Rejected:    {rejected, rejected, rejected},
		spot.NoFunds:     {rejected, {}, passed},
		spot.OutOfBounds: {rejected, rejected, passed},
		spot.BadPrice:    {rejected, rejected, passed},
	} {
		x := newExchange(t)
		x.fail("Validate", kind)
		x.equal(fmt.Sprint("buy, stop and sell after kind ", kind), want, [3]venue.Fact[string]{
			x.venue.Inspect(t.Context(), x.buy()).Rejection,
			x.venue.ValidateStop(t.Context(), x.stop()),
			x.venue.ValidateSell(t.Context(), x.sell()),
		})
	}
}

func TestInspectValidatesOnlyAProbeWithAQuantity(t *testing.T) {
	for qty, want := range map[string]bool{"0": false, "0.000000001": true} {
		x := newExchange(t)
		x.equal(qty, want, x.venue.Inspect(t.Context(), x.order(core.Buy, qty, "2010", "0")).Rejection.Known)
	}
}

func TestOpenOrdersTellAnAgentsStopFromTheOwners(t *testing.T) {
	x := newExchange(t)
	id := x.stop().ID
	x.list = []spot.OrderReport{
		{ID: id, Type: spot.StopLimit}, {ID: id}, {ID: "mine", Type: spot.StopLimit}, {Ref: "7", Type: spot.StopLimit},
	}
	got, _ := x.venue.OpenOrders(t.Context())
	x.equal("orders", []venue.OpenOrder{{ID: id, Stop: true}, {ID: id}, {ID: "mine"}, {ID: "7"}}, got)
}

func TestValidationWithAUsedNonceHasNoResult(t *testing.T) {
	x := newExchange(t)
	x.fails["Validate"] = &spot.Error{Kind: spot.Rejected, Replay: true}
	x.equal("known", false, x.venue.ValidateSell(t.Context(), x.sell()).Known)
}

func TestMarketWithoutSellsValidatesNoneAndShowsInTheAccount(t *testing.T) {
	x := newExchange(t)
	x.equal("open", venue.Known(""), x.venue.ValidateSell(t.Context(), x.sell()))
	x.market.NoSells = "closed"
	x.equal("closed", venue.Fact[string]{Err: "closed"}, x.venue.ValidateSell(t.Context(), x.sell()))
	x.equal("sells rejected", true, x.venue.Account(t.Context()).SellsRejected)
}
