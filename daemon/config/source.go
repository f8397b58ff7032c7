package config

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Oracle says where prices come from and when they count as fresh.
type Oracle struct {
	// MinQuorum: how many fresh sources must lie within ToleranceBps of their median, 1 to the
	// number of Sources.
	MinQuorum int64
	// ToleranceBps around the median, 1 to 5000.
	ToleranceBps int64
	// MaxMoveBps of the median from one tick to the next, 0 to 100000; 0 is no limit.
	MaxMoveBps int64
	// MaxAgeHeld of a price while a position is held, where that is longer than the source's own;
	// 0: the same.
	MaxAgeHeld time.Duration
	// MaxSkew between our clock and the servers', 0 to 1 h; 0 is no limit.
	MaxSkew time.Duration
	// Sources of the price, 1 to 16, in the configured order, with unique names.
	Sources []Source
}

// Source is one source of the price: exactly one of its kinds is set.
type Source struct {
	// Name of the source.
	Name string
	// MaxAge of its publish time, above 0.
	MaxAge time.Duration

	HTTP      *HTTPSource
	Pyth      *PythSource
	Chainlink *ChainlinkSource
	UniswapV2 *UniswapV2Source
	Replay    *ReplaySource
	Simulated *SimulatedSource
}

// Kind returns the name of the source's table in the file, such as http.
func (s Source) Kind() string {
	switch {
	case s.HTTP != nil:
		return "http"
	case s.Pyth != nil:
		return "pyth"
	case s.Chainlink != nil:
		return "chainlink"
	case s.UniswapV2 != nil:
		return "uniswap_v2"
	case s.Replay != nil:
		return "replay"
	}
	return "simulated"
}

// HTTPSource polls a JSON document at every tick. Time and Volume may be empty.
type HTTPSource struct {
	// Secret has the keys that URL and Headers ask for as $(KEY).
	Secret                   credential.Dir
	Headers                  map[string]string
	URL, Price, Time, Volume string
}

// PythSource asks a Hermes server for a feed of the Pyth network.
type PythSource struct {
	// URL of the server.
	URL string
	// Feed is the feed's ID: 64 hex digits, in lower case.
	Feed string
	// MaxConfidenceBps of the price to either side, 1 to 5000.
	MaxConfidenceBps int64
	// TokenFile holds the token that the server wants; empty for none.
	TokenFile credential.File
	// Stream: the server sends the prices; else every tick asks.
	Stream bool
}

// ChainlinkSource reads a feed of the Chainlink network from its contract, over an EVM node's
// JSON-RPC.
type ChainlinkSource struct {
	// RPCURL of the node. Secret has the keys that it asks for as $(KEY).
	RPCURL string
	Secret credential.Dir
	// ChainID of the chain, above 0.
	ChainID int64
	// Feed is the address of the feed's proxy contract.
	Feed string
	// Decimals that the feed's answers must have, 0 to 18; nil: those of the first answer.
	Decimals *int64
}

// UniswapV2Source reads the spot price of a Uniswap V2 pair, over an EVM node's JSON-RPC.
type UniswapV2Source struct {
	// RPCURL of the node. Secret has the keys that it asks for as $(KEY).
	RPCURL string
	Secret credential.Dir
	// ChainID of the chain, above 0.
	ChainID int64
	// Pair is the pair's address, Base that of the token whose price it is.
	Pair, Base string
	// MinReserve of the other token that the pair must have, at least 0.
	MinReserve fixed.Value
}

// ReplaySource plays a recorded series. Exactly one of Series and File is set.
type ReplaySource struct {
	Series, File string
	// Recorded: the row that is due on the clock, published at its own time. Else tick n reads row
	// (Offset + n) modulo the series' length.
	Recorded bool
	Offset   int64
	// BeginMS is when the first row is due, in Unix milliseconds; 0 is at its own time.
	BeginMS int64
}

// SimulatedSource is a seeded random walk. It is not a market.
type SimulatedSource struct {
	// Seed of the walk, at least 0: sources of one seed, start and step walk together.
	Seed int64
	// Start is the price at tick 0, above 0.
	Start fixed.Value
	// StepBps is the largest move of one tick, 0 to 1000.
	StepBps int64
}
