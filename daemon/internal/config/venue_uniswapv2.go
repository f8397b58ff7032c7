package config

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// uniswapRouter is Uniswap's own V2 router on chain 1.
const uniswapRouter = "0x7a250d5630B4cF539739dF2C5dAcb4c659F2488D"

func newUniswapV2(u *v1alpha1.UniswapV2Venue, m *Machine) *UniswapV2Venue {
	return &UniswapV2Venue{
		Secret:          m.secret(u.SecretRef),
		RPCURL:          string(u.RPCURL),
		ChainID:         u.ChainID,
		Router:          string(cmp.Or(u.Router, uniswapRouter)),
		Base:            string(u.Base),
		Quote:           string(u.Quote),
		Account:         string(u.Account),
		Confirmations:   int64(u.Confirmations),
		GasMarginBps:    optional(u.GasMarginBps),
		MaxGasPriceGwei: int64(u.MaxGasPriceGwei),
		NativePrice:     amount(u.NativePrice),
		BurnAddress:     string(u.BurnAddress),
		BuysFile:        m.buysFile(),
	}
}

// UniswapV2Venue is a pair of a Uniswap V2 router on an EVM chain, over JSON-RPC.
type UniswapV2Venue struct {
	// Secret has the account's key, its password, and the keys that RPCURL asks for as $(KEY).
	Secret credential.Dir
	// RPCURL of the node.
	RPCURL string
	// ChainID identifies the chain, and is above 0. The node must serve that chain.
	ChainID int64
	// Router, Base and Quote token, and Account are addresses ("0x" and 40 hex digits). Account
	// must be the key's.
	Router, Base, Quote, Account string
	// Confirmations after which a receipt is final, 1 to 256.
	Confirmations int64
	// GasMarginBps is added to the node's estimate, 0 to 50000; MaxGasPriceGwei is the cap of a gas
	// price, 1 to 100000.
	GasMarginBps, MaxGasPriceGwei int64
	// NativePrice is the native coin's price in quote units, used to value gas. If it is 0, Base is
	// the wrapped native coin, and the order's reference price is used.
	NativePrice fixed.Value
	// BurnAddress is where a burn is sent; empty: the quote token's own burn function.
	BurnAddress string
	// BuysFile records the day's buys.
	BuysFile string
}

// Server implements LiveVenue.
func (u *UniswapV2Venue) Server() string { return u.RPCURL }

func (u *UniswapV2Venue) market() string { return u.wallet() + strings.ToLower(u.Base+"/"+u.Quote) }

// wallet returns the part of market that names the account.
func (u *UniswapV2Venue) wallet() string {
	return strings.ToLower(fmt.Sprintf("uniswap_v2 chain %d account %s ", u.ChainID, u.Account))
}

func (u *UniswapV2Venue) mayShareKey(other *core.Boot, _ string) bool {
	return strings.HasPrefix(other.Market, u.wallet())
}

func (u *UniswapV2Venue) credentials(p *core.Params) []Credential {
	const key = "spec.venue.uniswapV2.secretRef"
	// The private key and its password never leave this process.
	return append(inserted(key, u.Secret, u.RPCURL, nil),
		Credential{
			Key:       key,
			File:      u.KeyFile(),
			Check:     func() error { return u.checkKey(p.BurnShareBps > 0) },
			CheckExit: u.checkSwap,
		},
		Credential{Key: key, File: u.PasswordFile(), Optional: true, Check: func() error { return nil }})
}

// KeyFile returns the file with the account's private key in hex, or with an encrypted keystore.
func (u *UniswapV2Venue) KeyFile() credential.File { return u.Secret.File(credential.Key) }

// PasswordFile returns the file with the keystore's password.
func (u *UniswapV2Venue) PasswordFile() credential.File { return u.Secret.File(credential.Password) }

// checkSwap returns an error if the key's owner does not allow this node, chain and router.
func (u *UniswapV2Venue) checkSwap() error {
	node, err := u.Secret.URL(u.RPCURL)
	if err != nil {
		return err
	}
	if _, err := u.KeyFile().For(node.Reveal()); err != nil {
		return err
	}
	return u.KeyFile().Sign(credential.Transaction{ChainID: u.ChainID, Router: u.Router})
}

// checkKey is like checkSwap, but also checks the market, the amounts and the burn address.
func (u *UniswapV2Venue) checkKey(burns bool) error {
	if err := u.checkSwap(); err != nil {
		return err
	}
	budget := u.KeyFile().WalletSpendLimit(u.Base, u.Quote, u.BuysFile)
	if err := budget.Check(); err != nil {
		return err
	}
	if _, err := budget.Decimals(); err != nil {
		return err
	}
	if !burns {
		return nil
	}
	return u.KeyFile().Sign(credential.Transaction{ChainID: u.ChainID, BurnTo: u.BurnTo()})
}

// BurnTo returns the address that a burn is sent to: that of the quote token if the token burns by
// itself.
func (u *UniswapV2Venue) BurnTo() string {
	if u.BurnAddress != "" {
		return u.BurnAddress
	}
	return u.Quote
}
