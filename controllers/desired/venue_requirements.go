package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// liveVenue is the operator's view of a venue that trades real money. Each kind has a file
// venue_KIND.go and a case in venueOf. Nothing else in the operator distinguishes venues.
type liveVenue interface {
	// account names the account for Account, or returns "" if the spec names none.
	account(namespace string) string
	// addSecrets adds the keys that the pod needs to trade.
	addSecrets(to secretKeys) error
	needs() venueNeeds
}

// venueNeeds are a venue's requirements on the daemon's pod. They also apply to paper trading, so
// that a dry run uses the same pod as the live agent.
type venueNeeds struct {
	// confirmation is the time until a sell is final.
	confirmation time.Duration
	// memory is added to the daemon's limit, in bytes.
	memory int64
	// wallet is true if the account is a public address, whose daemon publishes no digest of its key.
	wallet bool
}

// venueOf returns the venue that mode Live trades on, or nil if the spec names none.
func venueOf(s *v1alpha1.TauDaemonSpec) liveVenue {
	switch v := s.Venue; {
	case v.Exchange() != nil:
		return exchange{v.Exchange()}
	case v.UniswapV2 != nil:
		return uniswapV2{v.UniswapV2}
	}
	return nil
}

// needsOf returns the needs of the spec's venue, or zero if it names none.
func needsOf(s *v1alpha1.TauDaemonSpec) venueNeeds {
	if v := venueOf(s); v != nil {
		return v.needs()
	}
	return venueNeeds{}
}

// ConfirmationTime returns the time until a sell is final at the agent's venue.
func ConfirmationTime(td *v1alpha1.TauDaemon) time.Duration { return needsOf(&td.Spec).confirmation }

// OnWallet reports whether the agent's Account is a wallet.
func OnWallet(td *v1alpha1.TauDaemon) bool { return Account(td) != "" && needsOf(&td.Spec).wallet }

// Account names the venue account that the resource trades on, or returns "" for paper trading. Two
// Live resources on one account would each mistake the other's balances and orders for their own.
//
// An agent that goes from Live to Paper keeps its account until its position is sold.
func Account(td *v1alpha1.TauDaemon) string {
	v := venueOf(&td.Spec)
	if v == nil || td.Spec.Mode != v1alpha1.ModeLive && td.Status.Mode != v1alpha1.ModeLive {
		return ""
	}
	return v.account(td.Namespace)
}

// AccountDigest returns a digest of Account that fits into a label, or "" for paper trading.
func AccountDigest(td *v1alpha1.TauDaemon) string {
	account := Account(td)
	if account == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(account))
	return hex.EncodeToString(sum[:16])
}
