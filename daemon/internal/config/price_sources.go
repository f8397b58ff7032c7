package config

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Oracle lists the price sources.
type Oracle struct {
	// MaxAge is the default maximum age of a source's price.
	MaxAge time.Duration
	// Digest identifies the list of sources as the manifest has it, in hex.
	Digest string
	// VenueSource names the source that is the live venue's own ticker; empty if none is.
	VenueSource string
	// PaperSource names the source that quotes the exchange of a Paper agent; empty if none does.
	PaperSource string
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

	// Stream is set for an entry of oracle.exchanges. HTTP is then its fallback.
	Stream *Stream

	// path locates the source in the spec, for errors.
	path string
}

// Kind returns the source's field in the spec, such as http.
func (s Source) Kind() string {
	switch {
	case s.HTTP != nil:
		return "http"
	case s.Pyth != nil:
		return "pyth"
	case s.Chainlink != nil:
		return "chainlink"
	case s.UniswapV2 != nil:
		return "uniswapV2"
	case s.Replay != nil:
		return "replay"
	}
	return "simulated"
}

// Record returns the sources as a boot record names them. It leaves out all of a URL but its host, because
// a path or a query may hold a key.
func (o *Oracle) Record() core.Oracle {
	record := core.Oracle{Digest: o.Digest}
	for _, s := range o.Sources {
		named := core.PriceSource{Name: s.Name, Kind: s.Kind()}
		var address string
		switch {
		case s.HTTP != nil:
			address = s.HTTP.URL
		case s.Pyth != nil:
			address, named.Feed = s.Pyth.URL, s.Pyth.Feed
		case s.Chainlink != nil:
			address, named.Feed = s.Chainlink.RPCURL, s.Chainlink.Feed
		case s.UniswapV2 != nil:
			address, named.Feed = s.UniswapV2.RPCURL, s.UniswapV2.Pair
		case s.Replay != nil:
			named.Feed = s.Replay.Series
		}
		if s.Stream != nil {
			named.Kind = "exchange"
		}
		if parsed, err := url.Parse(address); err == nil {
			named.Host = parsed.Host
		}
		record.Sources = append(record.Sources, named)
	}
	return record
}

// HTTPSource polls a JSON document at every tick. It has either Price, or Bid and Ask. Time and
// Volume may be empty.
type HTTPSource struct {
	// Secret has the keys that URL and Headers ask for as $(KEY).
	Secret                             credential.Dir
	Headers                            map[string]string
	URL, Price, Bid, Ask, Time, Volume string
}

// Stream is an exchange's WebSocket feed of a market's best bid and ask.
type Stream struct {
	// Exchange is the exchange's name in lower case, which selects the protocol.
	Exchange string
	URL      string
	// Market is such as ETH/USD.
	Market string
}

// streamURLs all have port 443, like the tickers, so that the same egress rule allows both.
var streamURLs = map[v1alpha1.Exchange]string{
	v1alpha1.ExchangeBinance:  "wss://stream.binance.com/ws",
	v1alpha1.ExchangeBitstamp: "wss://ws.bitstamp.net",
	v1alpha1.ExchangeCoinbase: "wss://ws-feed.exchange.coinbase.com",
	v1alpha1.ExchangeKraken:   "wss://ws.kraken.com/v2",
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
	// Stream is true if the server pushes prices. Otherwise each tick polls it.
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

// ReplaySource plays a bundled series. Tick n reads row (Offset + n) modulo its length.
type ReplaySource struct {
	Series string
	Offset int64
}

// defaultStepBps lets a simulated price move further than the default fees and target within the
// three ticks for which V35 holds. With much smaller steps, every trade would lose.
const defaultStepBps = 100

// SimulatedSource is a seeded random walk. It is not a market.
type SimulatedSource struct {
	// Seed is the random seed, at least 0. Sources with the same Seed, Start and StepBps give the
	// same prices.
	Seed int64
	// Start is the price at tick 0, above 0.
	Start fixed.Value
	// StepBps is the largest move of one tick, 0 to 1000.
	StepBps int64
}

// newSources returns the sources of a spec, exchanges first. The CRD sets no defaults inside lists,
// so that appliers do not fight over them. Those defaults are set here.
func newSources(s *v1alpha1.TauDaemonSpec, m *Machine) (all []Source) {
	for _, exchange := range s.Oracle.Exchanges {
		name := strings.ToLower(string(exchange))
		all = append(all, Source{
			Name: name, MaxAge: duration(s.Oracle.MaxAge), HTTP: Ticker(exchange, s.Market),
			Stream: &Stream{Exchange: name, URL: streamURLs[exchange], Market: string(s.Market)},
		})
	}
	listed := s.Oracle.Sources
	if len(all)+len(listed) == 0 {
		listed = []v1alpha1.OracleSource{{Name: "simulated", Simulated: &v1alpha1.SimulatedSource{}}}
	}
	for i := range listed {
		source := newSource(&listed[i], m)
		source.MaxAge = duration(cmp.Or(listed[i].MaxAge, s.Oracle.MaxAge))
		source.path = fmt.Sprintf("spec.oracle.sources[%d]", i)
		all = append(all, source)
	}
	return all
}

// venueSource returns Oracle.VenueSource. Only an entry of oracle.exchanges qualifies, because the
// manifest can't change its URL. Orders must also go to that exchange's official host. Binance.US
// has no source.
func venueSource(s *v1alpha1.TauDaemonSpec) string {
	account := s.Venue.Exchange()
	if s.Mode != v1alpha1.ModeLive || account == nil || account.Sandbox != "" || account.US ||
		account.URL != "https://"+account.Host {
		return ""
	}
	for _, exchange := range s.Oracle.Exchanges {
		if strings.EqualFold(string(exchange), account.Field) {
			return account.Field
		}
	}
	return ""
}

// paperSource returns Oracle.PaperSource: the first source that has the exchange's name, or that asks
// the host which would take the orders. Binance.US has other prices than the source named binance.
func paperSource(s *v1alpha1.TauDaemonSpec, sources []Source) string {
	account := s.Venue.Exchange()
	if s.Mode == v1alpha1.ModeLive || account == nil {
		return ""
	}
	for _, source := range sources {
		named := strings.EqualFold(source.Name, account.Field) && !account.US
		if named || source.HTTP != nil && strings.HasPrefix(source.HTTP.URL, account.URL+"/") {
			return source.Name
		}
	}
	return ""
}

// venueIsSource returns core.Params.VenueIsSource. Unlike venueSource, it also finds a copy of the
// venue's ticker in oracle.sources, by the exchange's name or the host that takes the orders. A wrong
// "true" costs the venue's side one vote in a tie, while a wrong "false" would count the venue twice.
func venueIsSource(s *v1alpha1.TauDaemonSpec, sources []Source) bool {
	account := s.Venue.Exchange()
	if s.Mode != v1alpha1.ModeLive || account == nil {
		return false
	}
	return slices.ContainsFunc(sources, func(source Source) bool {
		if source.HTTP == nil {
			return false
		}
		named := strings.Contains(source.Name+" "+strings.ToLower(source.HTTP.URL), account.Field)
		return named || strings.HasPrefix(source.HTTP.URL, account.URL)
	})
}

func newSource(s *v1alpha1.OracleSource, m *Machine) Source {
	out := Source{Name: s.Name}
	switch {
	case s.HTTP != nil:
		h := s.HTTP
		out.HTTP = &HTTPSource{
			Secret:  m.secret(h.SecretRef),
			Headers: agentspec.Headers(h),
			URL:     h.URL,
			Price:   h.Price,
			Bid:     h.Bid,
			Ask:     h.Ask,
			Time:    h.Time,
			Volume:  h.Volume,
		}
	case s.Pyth != nil:
		p := s.Pyth
		out.Pyth = &PythSource{
			URL:              p.URL,
			Feed:             strings.ToLower(strings.TrimPrefix(p.Feed, "0x")),
			MaxConfidenceBps: int64(ptr.Deref(p.MaxConfidenceBps, 50)),
			TokenFile:        m.secret(p.SecretRef).File(credential.Token),
			Stream:           p.Updates == v1alpha1.PythStream,
		}
	case s.Chainlink != nil:
		c := s.Chainlink
		out.Chainlink = &ChainlinkSource{
			RPCURL:  string(c.RPCURL),
			Secret:  m.secret(c.SecretRef),
			ChainID: c.ChainID,
			Feed:    string(c.Feed),
		}
		if c.Decimals != nil {
			out.Chainlink.Decimals = new(int64(*c.Decimals))
		}
	case s.UniswapV2 != nil:
		u := s.UniswapV2
		out.UniswapV2 = &UniswapV2Source{
			RPCURL:     string(u.RPCURL),
			Secret:     m.secret(u.SecretRef),
			ChainID:    u.ChainID,
			Pair:       string(u.Pair),
			Base:       string(u.Base),
			MinReserve: amount(u.MinReserve),
		}
	case s.Replay != nil:
		out.Replay = &ReplaySource{Series: s.Replay.Series, Offset: int64(s.Replay.Offset)}
	case s.Simulated != nil:
		w := s.Simulated
		out.Simulated = &SimulatedSource{
			Seed:    w.Seed,
			Start:   amount(cmp.Or(w.Start, "100")),
			StepBps: int64(ptr.Deref(w.StepBps, defaultStepBps)),
		}
	}
	return out
}

// BinanceUS has a Ticker, but can't be an entry of oracle.exchanges.
const BinanceUS v1alpha1.Exchange = "Binance.US"

// Ticker returns the HTTP source for an exchange's best bid and ask in a market. docs/trading/prices.md
// explains each one.
func Ticker(exchange v1alpha1.Exchange, market v1alpha1.Market) *HTTPSource {
	base, quote, _ := strings.Cut(string(market), "/")
	switch exchange {
	case v1alpha1.ExchangeBinance:
		return &HTTPSource{
			URL: "https://api.binance.com/api/v3/ticker/bookTicker?symbol=" + base + quote,
			Bid: "$.bidPrice",
			Ask: "$.askPrice",
		}
	case BinanceUS:
		return &HTTPSource{URL: "https://api.binance.us/api/v3/ticker/bookTicker?symbol=" + base + quote,
			Bid: "$.bidPrice", Ask: "$.askPrice"}
	case v1alpha1.ExchangeBitstamp:
		return &HTTPSource{URL: "https://www.bitstamp.net/api/v2/ticker/" + strings.ToLower(base+quote) + "/",
			Bid: "$.bid", Ask: "$.ask", Time: "$.timestamp"}
	case v1alpha1.ExchangeCoinbase: // its ticker is dated by the last trade, however far the book has moved since
		return &HTTPSource{URL: "https://api.exchange.coinbase.com/products/" + base + "-" + quote + "/book?level=1",
			Bid: "$.bids[0][0]", Ask: "$.asks[0][0]", Time: "$.time"}
	}
	// The result has a single member, keyed by Kraken's own name for the pair.
	return &HTTPSource{
		URL: "https://api.kraken.com/0/public/Ticker?pair=" + krakenPair(market),
		Bid: "$.result.*.b[0]",
		Ask: "$.result.*.a[0]",
	}
}

// SimulatedPrices reports whether any price source is simulated or recorded.
func (c *Config) SimulatedPrices() bool {
	return agentspec.PricesOf(&c.Resource.Spec) == v1alpha1.PricesSimulated
}
