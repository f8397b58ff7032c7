package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the trial pod's check of the venue. The operator asks for it only while the running
// daemon can't sell, to tell a fault of that daemon from an outage. It places no order.

// venueTrialTimeout bounds one attempt.
const venueTrialTimeout = 20 * time.Second

// tryVenue makes the requests with which a daemon finds out that it can't sell. position is the held
// quantity as a decimal, or "".
func tryVenue(ctx context.Context, live venue.Venue, position string) (again bool, _ error) {
	held, err := fixed.Parse(cmp.Or(position, "0"))
	if err != nil {
		return false, fmt.Errorf("%s: %w", agentspec.EnvTrialPosition, err)
	}
	ctx, cancel := context.WithTimeout(ctx, venueTrialTimeout)
	defer cancel()
	if chain, is := live.(venue.Chain); is {
		return true, tryWallet(ctx, chain, held)
	}
	if prober, is := live.(venue.Prober); is {
		account := live.Account(ctx) // A probe would not repeat this request so soon.
		prober.Probe(ctx, false)
		switch access := prober.Access(); {
		case access.Refusal != "": // An exchange locks out a key whose refused requests are repeated.
			return false, errors.New("the exchange refuses its requests: " + access.Refusal)
		case access.Outage != "":
			return true, errors.New("the exchange is unavailable: " + access.Outage)
		case account.Err != "":
			return true, errors.New("the account can't be read: " + account.Err)
		}
	}
	return trySell(ctx, live, held)
}

// trySell has the exchange check a sell of held at its bid.
func trySell(ctx context.Context, live venue.Venue, held fixed.Value) (again bool, _ error) {
	validator, validates := live.(venue.SellValidator)
	bidder, bids := live.(venue.Bidder)
	if !validates || !bids || held <= 0 {
		return false, nil
	}
	bid, err := bidder.Bid(ctx, held)
	if err != nil {
		return true, fmt.Errorf("the exchange's bid can't be read: %w", err)
	}
	sell := core.Action{Side: core.Sell, Qty: held, Limit: bid, Reference: bid}
	switch rejection := validator.ValidateSell(ctx, venue.Order{Action: sell}); {
	case rejection.Err != "":
		return true, errors.New("a test sell has failed: " + rejection.Err)
	case rejection.Value != "":
		return false, errors.New("the exchange has rejected a test sell: " + rejection.Value)
	}
	return false, nil
}

// tryWallet reads the wallet, and simulates a sale of held.
func tryWallet(ctx context.Context, chain venue.Chain, held fixed.Value) error {
	chain.Follow(func() core.ChainState { return core.ChainState{} }, func() bool { return held > 0 })
	chain.CheckWallet(ctx, held)
	found := chain.Obstacles(held)
	// Missing coins are no outage. A sale may have succeeded that the running daemon fails to book.
	if found == (venue.Obstacles{}) || found.Coins != "" {
		return nil
	}
	return errors.New("a swap would fail: " + cmp.Or(found.Node, found.Allowance, found.GasBalance, found.GasPrice,
		found.Revert, "the wallet can't be read"))
}
