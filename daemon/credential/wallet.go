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
	AllowedTokens      = "allowed-tokens"
	MaxOrder           = "max-order"
)

// Limits returns the names of all limits.
func Limits() []string {
	return []string{AllowedHosts, AllowedChain, AllowedRouter, AllowedBurnAddress, AllowedTokens, MaxOrder}
}

// Transaction holds the fields of a transaction that the key's owner can restrict.
type Transaction struct {
	ChainID int64
	// Router is the contract that takes the tokens, and BurnTo the address that a burn is sent to.
	// One of them is set.
	Router, BurnTo string
	// Tokens are the addresses of the tokens that are traded.
	Tokens []string
	// Spends is the maximum amount spent, in quote units. It is 0 for a sale: a limit on its size
	// could keep a position from being sold.
	Spends fixed.Value
}

// Sign returns an error if the owner of an account's key does not allow the transaction.
func (f File) Sign(t Transaction) error {
	target, limit := t.Router, AllowedRouter
	if t.BurnTo != "" {
		target, limit = t.BurnTo, AllowedBurnAddress
	}
	if err := f.holds(AllowedChain, strconv.FormatInt(t.ChainID, 10)); err != nil {
		return err
	}
	if err := f.holds(limit, target); err != nil {
		return err
	}
	for _, token := range t.Tokens {
		if err := f.holds(AllowedTokens, token); err != nil && !missing(err) {
			return err
		}
	}
	if t.Spends == 0 {
		return nil
	}
	return f.affords(t.Spends)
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
	return &DeniedError{File: f, Limit: limit, Wanted: value, Missing: err != nil}
}

func missing(err error) bool {
	var denied *DeniedError
	return errors.As(err, &denied) && denied.Missing
}

func (f File) affords(amount fixed.Value) error {
	values, err := f.limit(MaxOrder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &DeniedError{File: f, Limit: MaxOrder, Wanted: "at least " + amount.String(), Missing: true}
	case err != nil:
		return err
	case len(values) != 1:
		return fmt.Errorf("%s: expected one amount in quote units, found %d", f.sibling(MaxOrder), len(values))
	}
	most, err := fixed.Parse(values[0])
	if err != nil {
		return fmt.Errorf("%s: %w", f.sibling(MaxOrder), err)
	}
	if amount > most {
		return &DeniedError{File: f, Limit: MaxOrder, Wanted: "at least " + amount.String()}
	}
	return nil
}

// Terms describes in one line where the credential may be used.
func (f File) Terms(usual ...string) string {
	hosts, err := f.Hosts(usual...)
	switch {
	case err != nil:
		return err.Error()
	case len(hosts) == 0:
		return "may go nowhere: " + AllowedHosts + " is missing next to it"
	}
	terms := "may go to " + strings.Join(hosts, ", ")
	for _, name := range Limits()[1:] {
		if values, err := f.limit(name); err == nil {
			terms += "; " + name + " " + strings.Join(values, ", ")
		}
	}
	return terms
}
