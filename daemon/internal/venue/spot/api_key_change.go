package spot

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the complete rule for an API key that changes during a trade. Another account lacks
// our stop and our coins, and may hold coins of its owner. Its responses would make the daemon forget
// the stop, and sell coins that are not the position's. So nothing is read or sent with a new key
// until its account has shown an order of the trade. Until then, every status is unknown.

// The pauses between two checks of one key. A check costs up to six calls of Kraken's rate limit, and
// must leave enough for a sale once the right key is back.
const (
	pauseAfterError        = 3 * time.Second
	pauseAfterOtherAccount = time.Minute
)

var errAnotherAccount = errors.New("the API key has changed, and belongs to another account than the position")

// keyCheck is what the Venue knows about its API key.
type keyCheck struct {
	venue.KeyCheck
	// err is why the key with the digest tried was not accepted at triedAt.
	err     error
	tried   string
	triedAt time.Time
	// absent has the orders that an unfinished check of that key has not found. Kraken's rate limit may
	// allow only one lookup at a time, so a check that began again each time would never end.
	absent []string
}

// CheckKeys implements venue.KeyChecker.
func (v *Venue) CheckKeys(c venue.KeyCheck) { v.key = keyCheck{KeyCheck: c} }

// ProvenKey implements venue.KeyChecker.
func (v *Venue) ProvenKey() string { return v.key.Proven }

// AnotherAccount implements venue.KeyChecker.
func (v *Venue) AnotherAccount() bool {
	return errors.Is(v.key.err, errAnotherAccount) && len(v.key.Orders()) > 0
}

// checkKey returns why the current key must not be used, or nil.
func (v *Venue) checkKey(ctx context.Context) error {
	k := &v.key
	if k.Current == nil {
		return nil
	}
	digest := k.Current()
	orders := k.Orders()
	switch {
	case len(orders) == 0:
		k.err = nil
	case digest == "": // the driver keeps the last key that it could read
	case digest == k.Proven:
		k.err = nil
	case digest != k.tried || !venue.Within(v.now(), k.triedAt, k.pause()):
		v.tryKey(ctx, digest, orders)
	}
	if k.err != nil {
		return k.err
	}
	k.tried = ""
	if digest != "" {
		k.Proven = digest
	}
	return nil
}

// pause returns for how long the last check's failure stands.
func (k *keyCheck) pause() time.Duration {
	if errors.Is(k.err, errAnotherAccount) {
		return pauseAfterOtherAccount
	}
	return pauseAfterError
}

// tryKey looks for the orders on the account of the key with that digest, and notes the result. A
// lookup that fails does not undo an earlier finding that the account is another one.
func (v *Venue) tryKey(ctx context.Context, digest string, orders []string) {
	k := &v.key
	if digest != k.tried {
		*k = keyCheck{KeyCheck: k.KeyCheck, tried: digest}
	}
	switch err := v.findAny(ctx, orders); {
	case err == nil, errors.Is(err, errAnotherAccount):
		k.err = err
		k.absent = nil
	case !errors.Is(k.err, errAnotherAccount):
		// The key need not have changed, because the ledger may not name the trade's key.
		k.err = fmt.Errorf("the exchange has not confirmed yet that this account has the agent's orders: %w", err)
	}
	k.triedAt = v.now()
}

// findAny returns nil if the account has one of the orders with these client order IDs, and
// errAnotherAccount if it has none.
func (v *Venue) findAny(ctx context.Context, ids []string) error {
	for _, id := range ids {
		if slices.Contains(v.key.absent, id) {
			continue
		}
		if found, err := v.driver.HasOrder(ctx, id); found || err != nil {
			return err
		}
		v.key.absent = append(v.key.absent, id)
	}
	return errAnotherAccount
}
