package replay

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/records"
)

// LastTicket returns the resend token of the tick with that number in the ledger in dir. If that tick
// could not read the wallet, it returns the token of an earlier one, and "" if it finds none. It doubles
// its step back, so that a long outage of the node does not slow the start.
func LastTicket(ctx context.Context, dir string, tick uint64) (string, error) {
	for back := uint64(0); back < tick; back = 2*back + 1 {
		t, err := records.ReadTick(ctx, dir, tick-back)
		if err != nil || t == nil {
			return "", err
		}
		if ticket := t.Obs.Account.ResendToken; ticket != "" {
			return ticket, nil
		}
	}
	return "", nil
}
