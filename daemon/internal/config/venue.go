package config

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
)

// Venue is where orders go.
type Venue struct {
	// Kind is the venue's field in the spec, such as paper or kraken.
	Kind string
	// Paper is the simulated venue. A backtest of a live configuration trades on it too.
	Paper PaperVenue
	// Live is the venue that trades with real money, or nil on paper.
	Live LiveVenue
	// Sandbox is demo or testnet if the funds of Live have no value, and otherwise empty.
	Sandbox string
	// Secret is the name of the Secret with an exchange's API key; empty for other venues.
	Secret string

	symbol v1alpha1.Market // spec.market
}

// LiveVenue is a venue that trades with real money, such as an *ExchangeVenue.
type LiveVenue interface {
	// Server returns the URL that the daemon calls. The URL may carry a key.
	Server() string
	// market names the account and what is traded on it. A ledger is tied to this name. So no daemon
	// takes up the position of another account.
	market() string
	// mayShareKey implements Config.MayShareKey. secretsDir has a folder for each Secret.
	mayShareKey(other *core.Boot, secretsDir string) bool
	// credentials returns the venue's part of Config.Credentials.
	credentials(p *core.Params) []Credential
}

// MayShareKey reports whether another ledger, given by its boot record, might use the same API key
// or wallet as c. It assumes so if that ledger has the same exchange and its Secret can't be read.
func (c *Config) MayShareKey(other *core.Boot) bool {
	return c.Venue.Live != nil && c.Venue.Live.mayShareKey(other, c.Paths.SecretsDir)
}

// Symbol returns spec.market, which may be empty.
func (v Venue) Symbol() string { return string(v.symbol) }

// Market names the account that holds a ledger's position, and what is traded. It is "" on paper
// without spec.market.
func (v Venue) Market() string {
	if v.Live != nil {
		return v.Live.market()
	}
	return v.PaperMarket()
}

// PaperMarket is the Market of the paper venue, which a backtest uses in either mode.
func (v Venue) PaperMarket() string {
	if v.symbol == "" {
		return ""
	}
	return "paper " + string(v.symbol)
}

// PaperVenue is the simulated venue inside the daemon.
type PaperVenue struct {
	// SlippageBps by which each fill is worse than the median, 0 to 5000.
	SlippageBps int64
	// Latency until an order is carried out, 0 to 10 min.
	Latency time.Duration

	// The other fields inject faults. No manifest has them: only tests set them.

	// Seed is the random seed for the injected faults, at least 0.
	Seed int64
	// PartialBps, RejectBps and AmbiguousBps are the shares of orders that are filled in parts,
	// rejected, or left with an unknown status; 0 to 10000 each.
	PartialBps, RejectBps, AmbiguousBps int64
}

// newVenue returns the venue of a spec. Each kind of live venue has a file and a case here.
func newVenue(s *v1alpha1.TauDaemonSpec, m *Machine) Venue {
	p := &s.Venue.Paper
	v := Venue{Kind: "paper", symbol: s.Market, Paper: PaperVenue{
		SlippageBps: int64(p.SlippageBps),
		Latency:     duration(p.Latency),
	}}
	switch {
	case s.Mode != v1alpha1.ModeLive:
	case s.Venue.Exchange() != nil:
		e := s.Venue.Exchange()
		v.Kind = e.Field
		v.Sandbox = e.Sandbox.Lower()
		v.Live = newExchange(e, s.Market, m)
		if e.SecretRef != nil {
			v.Secret = e.SecretRef.Name
		}
	case s.Venue.UniswapV2 != nil:
		v.Kind = "uniswapV2"
		v.Live = newUniswapV2(s.Venue.UniswapV2, m)
	}
	return v
}
