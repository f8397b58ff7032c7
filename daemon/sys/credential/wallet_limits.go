package credential

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The names of the limits.
const (
	AllowedHosts       = "allowed-hosts"
	AllowedChain       = "allowed-chain"
	AllowedRouter      = "allowed-router"
	AllowedBurnAddress = "allowed-burn-address"
	AllowedMarkets     = "allowed-markets"
	MaxOrder           = "max-order"
	MaxDailyBuys       = "max-daily-buys"
	TokenDecimals      = "token-decimals"
)

// Limits returns the names of all limits.
func Limits() []string {
	return []string{
		AllowedHosts, AllowedChain, AllowedRouter, AllowedBurnAddress, AllowedMarkets, MaxOrder, MaxDailyBuys,
		TokenDecimals,
	}
}

// Transaction holds the fields of a transaction that the key's owner can restrict.
type Transaction struct {
	ChainID int64
	// Router is the contract that takes the tokens, and BurnTo the address that a burn is sent to.
	// One of them is set.
	Router, BurnTo string
}

// Sign returns an error if the owner of an account's key does not allow the transaction. Its
// market and its amount are for a [SpendLimit] to check.
func (f File) Sign(t Transaction) error {
	target := t.Router
	limit := AllowedRouter
	if t.BurnTo != "" {
		target = t.BurnTo
		limit = AllowedBurnAddress
	}
	if err := f.holds(AllowedChain, strconv.FormatInt(t.ChainID, 10)); err != nil {
		return err
	}
	return f.holds(limit, target)
}

// WalletSpendLimit returns the SpendLimit of an account's key, for the tokens at these addresses. Anyone
// can create a token and its pool, so a wallet without limits buys nothing.
func (f File) WalletSpendLimit(base, quote, journal string) SpendLimit {
	return SpendLimit{Key: f, Market: base + "/" + quote, Required: true, Journal: journal}
}

// Decimals returns the decimals of a wallet's quote token, as the key's owner states them. They
// must not come from a node, which could inflate the spending limits by lying.
func (l SpendLimit) Decimals() (int64, error) {
	n, err := l.amount(TokenDecimals, true)
	if err != nil || n%fixed.One != 0 {
		return 0, fmt.Errorf("%s: expected the quote token's decimals once, followed by its address, such as 6 %s",
			l.Key.sibling(TokenDecimals), l.quote())
	}
	return int64(n / fixed.One), nil
}

// holds returns an error if the limit does not list the value. Case is ignored, because it only
// encodes an address's checksum.
func (f File) holds(limit, value string) error {
	values, err := f.limit(limit)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, value) }) {
		return nil
	}
	return f.lacks(limit, value, err != nil)
}

// lacks returns the *DeniedError for a limit without the wanted value, which may seem to be there.
func (f File) lacks(limit, wanted string, missing bool) error {
	denied := &DeniedError{File: f, Limit: limit, Wanted: wanted, Missing: missing}
	if invisible := f.invisibleIn(limit); invisible != "" {
		return fmt.Errorf("%w. That entry was saved%s", denied, strings.TrimPrefix(invisible, ","))
	}
	return denied
}

// has reports whether the owner has set a limit. One that cannot be read counts as set.
func (f File) has(limit string) bool {
	_, err := f.limit(limit)
	return !errors.Is(err, fs.ErrNotExist)
}

// NoWallet returns an error if the owner has set a limit that only a wallet can enforce.
func (f File) NoWallet() error {
	for _, limit := range []string{AllowedChain, AllowedRouter, AllowedBurnAddress, TokenDecimals} {
		if f.has(limit) {
			return fmt.Errorf("%s: expected no such limit, because this venue cannot enforce it: remove it",
				f.sibling(limit))
		}
	}
	return nil
}

// Terms describes in one line where the credential may be used. use precedes the hosts, such as
// "may go to".
func (f File) Terms(use string, usual ...string) string {
	hosts, err := f.Hosts(usual...)
	switch {
	case err != nil:
		return err.Error()
	case len(hosts) == 0:
		return "may go nowhere: " + AllowedHosts + " is missing next to it"
	}
	terms := use + " " + strings.Join(hosts, ", ")
	for _, name := range Limits()[1:] {
		if values, err := f.limit(name); err == nil {
			separator := ", "
			if name == MaxOrder || name == MaxDailyBuys || name == TokenDecimals {
				separator = " " // between an amount and its asset
			}
			terms += "; " + name + " " + strings.Join(values, separator)
		}
	}
	return terms
}
