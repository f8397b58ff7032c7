package config

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// UniswapV2Table is [venue.uniswap_v2]. The tokens' own units are read from the chain.
type UniswapV2Table struct {
	// SecretDir is the folder of a Secret. Its file key is the private key of the account in hex,
	// or a keystore that the file password opens.
	SecretDir string `toml:"secret_dir" required:"true" form:"credential"`
	// RPCURL is the URL of the JSON-RPC of a node. $(KEY) stands for the value of another key of the
	// Secret, which is read again at every request.
	RPCURL string `toml:"rpc_url" required:"true" form:"node"`
	// ChainID of the chain. A node of another chain is refused.
	ChainID int64 `toml:"chain_id" min:"1"`
	// Router is the router's contract.
	Router string `toml:"router" required:"true" form:"address"`
	// Base is the token that is traded.
	Base string `toml:"base" required:"true" form:"address"`
	// Quote is the token that it is paid with.
	Quote string `toml:"quote" required:"true" form:"address"`
	// Account is the account that trades. SecretDir must hold its key.
	Account string `toml:"account" required:"true" form:"address"`
	// Confirmations is after how many blocks a transaction is final.
	Confirmations int64 `toml:"confirmations" default:"12" min:"1" max:"256" unit:"blocks"`
	// GasMarginBps is added to the gas that the node estimates, because estimates were seen to be
	// too low by more than half.
	GasMarginBps int64 `toml:"gas_margin_bps" default:"15000" min:"0" max:"50000"`
	// MaxGasPriceGwei is the highest gas price. Nothing is sent above it.
	MaxGasPriceGwei int64 `toml:"max_gas_price_gwei" default:"100" min:"1" max:"100000"`
	// NativePrice is the price of one native coin in quote units, to book gas. 0: base is the
	// wrapped native coin, and its own price counts.
	NativePrice Scaled `toml:"native_price" default:"0" min:"0"`
	// BurnAddress is where a burn is sent. Without it, the quote token's own burn function is
	// called.
	BurnAddress string `toml:"burn_address,omitempty" form:"address"`
}

func (*UniswapV2Table) inResource() map[string]string {
	return map[string]string{
		"venue.uniswap_v2.secret_dir":         "",
		"venue.uniswap_v2.rpc_url":            "venue.uniswapV2.rpcURL",
		"venue.uniswap_v2.chain_id":           "venue.uniswapV2.chainID",
		"venue.uniswap_v2.router":             "venue.uniswapV2.router",
		"venue.uniswap_v2.base":               "venue.uniswapV2.base",
		"venue.uniswap_v2.quote":              "venue.uniswapV2.quote",
		"venue.uniswap_v2.account":            "venue.uniswapV2.account",
		"venue.uniswap_v2.confirmations":      "venue.uniswapV2.confirmations",
		"venue.uniswap_v2.gas_margin_bps":     "venue.uniswapV2.gasMarginBps",
		"venue.uniswap_v2.max_gas_price_gwei": "venue.uniswapV2.maxGasPriceGwei",
		"venue.uniswap_v2.native_price":       "venue.uniswapV2.nativePrice",
		"venue.uniswap_v2.burn_address":       "venue.uniswapV2.burnAddress",
	}
}

func (u *UniswapV2Table) check(r *reader, _ *File) {
	r.checkInserted("venue.uniswap_v2", u.SecretDir, "rpc_url", u.RPCURL, nil)
	if r.good("venue.uniswap_v2.base", "venue.uniswap_v2.quote") && strings.EqualFold(u.Base, u.Quote) {
		r.problem("venue.uniswap_v2.quote", "another token than base", show(u.Quote), "")
	}
}

func (u *UniswapV2Table) resolve(f *File, secret func(string) credential.Dir) LiveVenue {
	return &UniswapV2Venue{
		Secret: secret(u.SecretDir), RPCURL: u.RPCURL, ChainID: u.ChainID,
		Router: u.Router, Base: u.Base, Quote: u.Quote, Account: u.Account,
		Confirmations: u.Confirmations, GasMarginBps: u.GasMarginBps, MaxGasPriceGwei: u.MaxGasPriceGwei,
		NativePrice: f.Economics.units(u.NativePrice), BurnAddress: u.BurnAddress,
	}
}

// UniswapV2Venue is a pair of a Uniswap V2 router on an EVM chain, over JSON-RPC.
type UniswapV2Venue struct {
	// Secret has the account's key, its password, and the keys that RPCURL asks for as $(KEY).
	Secret credential.Dir
	// RPCURL of the node.
	RPCURL string
	// ChainID of the chain, above 0; the node must be of it.
	ChainID int64
	// Router, Base and Quote token, and Account are addresses ("0x" and 40 hex digits). Account
	// must be the key's.
	Router, Base, Quote, Account string
	// Confirmations after which a receipt is final, 1 to 256.
	Confirmations int64
	// GasMarginBps is added to the node's estimate, 0 to 50000; MaxGasPriceGwei is the cap of a gas
	// price, 1 to 100000.
	GasMarginBps, MaxGasPriceGwei int64
	// NativePrice is one native coin in quote units, to book gas; 0: base is the wrapped native
	// coin, and the order's reference price counts.
	NativePrice fixed.Value
	// BurnAddress is where a burn is sent; empty: the quote token's own burn function.
	BurnAddress string
}

// Server implements LiveVenue.
func (u *UniswapV2Venue) Server() string { return u.RPCURL }

func (u *UniswapV2Venue) market() string {
	return strings.ToLower(fmt.Sprintf("uniswap_v2 chain %d account %s %s/%s", u.ChainID, u.Account, u.Base, u.Quote))
}

func (u *UniswapV2Venue) credentials(e Economics) []Credential {
	const key = "venue.uniswap_v2.secret_dir"
	return append(inserted(key, u.Secret, u.RPCURL, nil),
		Credential{Key: key, File: u.KeyFile(), Check: func() error { return u.checkKey(e.BurnShareBps > 0) }},
		Credential{Key: key, File: u.PasswordFile(), Optional: true, Check: func() error { return nil }}) // it leaves no process
}

// KeyFile returns the file with the account's private key in hex, or with an encrypted keystore.
func (u *UniswapV2Venue) KeyFile() credential.File { return u.Secret.File(credential.Key) }

// PasswordFile returns the file with the keystore's password.
func (u *UniswapV2Venue) PasswordFile() credential.File { return u.Secret.File(credential.Password) }

// checkKey returns an error if the key's owner does not allow this node, chain, router and burn
// address, or no order at all.
func (u *UniswapV2Venue) checkKey(burns bool) error {
	node, err := u.Secret.URL(u.RPCURL)
	if err != nil {
		return err
	}
	if _, err := u.KeyFile().For(node.Reveal()); err != nil {
		return err
	}
	const least = fixed.Value(1) // what an order is worth is not known yet
	if err := u.KeyFile().Sign(credential.Transaction{ChainID: u.ChainID, Router: u.Router, Tokens: []string{u.Base, u.Quote},
		Spends: least}); err != nil {
		return err
	}
	if !burns {
		return nil
	}
	return u.KeyFile().Sign(credential.Transaction{ChainID: u.ChainID, BurnTo: u.BurnTo(), Spends: least})
}

// BurnTo returns the address that a burn is sent to: that of the quote token if the token burns by
// itself.
func (u *UniswapV2Venue) BurnTo() string {
	if u.BurnAddress != "" {
		return u.BurnAddress
	}
	return u.Quote
}
