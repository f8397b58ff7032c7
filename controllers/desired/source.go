package desired

import (
	"cmp"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
)

// sourceTables returns the oracle's sources in taud.toml form, exchanges first.
func sourceTables(s *v1alpha1.TauDaemonSpec, a *amounts) (all []config.SourceTable) {
	for _, exchange := range s.Oracle.Exchanges {
		all = append(all, config.SourceTable{Name: strings.ToLower(string(exchange)), HTTP: ticker(exchange, s.Market)})
	}
	for i := range s.Oracle.Sources {
		all = append(all, sourceTable(&s.Oracle.Sources[i], a))
	}
	if len(all) == 0 {
		all = append(all, sourceTable(&v1alpha1.OracleSource{Name: "simulated", Simulated: &v1alpha1.SimulatedSource{}}, a))
	}
	return all
}

// krakenPair returns a market as Kraken's requests name it. Kraken has its own names for two
// assets.
func krakenPair(market v1alpha1.Market) string {
	own := map[string]string{"BTC": "XBT", "DOGE": "XDG"}
	base, quote, _ := strings.Cut(string(market), "/")
	return cmp.Or(own[base], base) + cmp.Or(own[quote], quote)
}

// ticker returns the HTTP source for an exchange's public price of a market. docs/oracles.md
// explains each one.
func ticker(exchange v1alpha1.Exchange, market v1alpha1.Market) *config.HTTPTable {
	base, quote, _ := strings.Cut(string(market), "/")
	switch exchange {
	case v1alpha1.ExchangeBinance:
		return &config.HTTPTable{URL: "https://api.binance.com/api/v3/trades?symbol=" + base + quote + "&limit=1",
			Price: "$[0].price", Time: "$[0].time"}
	case v1alpha1.ExchangeBitstamp:
		return &config.HTTPTable{URL: "https://www.bitstamp.net/api/v2/ticker/" + strings.ToLower(base+quote) + "/",
			Price: "$.last", Time: "$.timestamp"}
	case v1alpha1.ExchangeCoinbase:
		return &config.HTTPTable{URL: "https://api.exchange.coinbase.com/products/" + base + "-" + quote + "/ticker",
			Price: "$.price", Time: "$.time"}
	}
	// The result has a single member, keyed by Kraken's own name for the pair.
	return &config.HTTPTable{URL: "https://api.kraken.com/0/public/Ticker?pair=" + krakenPair(market), Price: "$.result.*.c[0]"}
}

// sourceTable returns a source's table in taud.toml. The schema sets no defaults inside lists.
// Package config sets them only for absent keys, and Marshal leaves no key out.
func sourceTable(s *v1alpha1.OracleSource, a *amounts) config.SourceTable {
	t := config.SourceTable{Name: s.Name}
	if s.MaxAge != "" {
		ms := milliseconds(s.MaxAge)
		t.MaxAgeMS = &ms
	}
	if h := s.HTTP; h != nil {
		t.HTTP = &config.HTTPTable{SecretDir: secretDir(h.SecretRef), URL: h.URL, Price: h.Price, Time: h.Time, Volume: h.Volume}
		for name, value := range h.Headers {
			if t.HTTP.Headers == nil {
				t.HTTP.Headers = map[string]string{}
			}
			t.HTTP.Headers[name] = string(value)
		}
	}
	if p := s.Pyth; p != nil {
		t.Pyth = &config.PythTable{SecretDir: secretDir(p.SecretRef), URL: p.URL, Feed: p.Feed, MaxConfidenceBps: 50,
			Updates: strings.ToLower(string(cmp.Or(p.Updates, v1alpha1.PythPoll)))}
		orDefault(&t.Pyth.MaxConfidenceBps, p.MaxConfidenceBps)
	}
	if c := s.Chainlink; c != nil {
		t.Chainlink = &config.ChainlinkTable{SecretDir: secretDir(c.SecretRef), RPCURL: string(c.RPCURL), ChainID: c.ChainID,
			Feed: string(c.Feed)}
		if c.Decimals != nil {
			decimals := int64(*c.Decimals)
			t.Chainlink.Decimals = &decimals
		}
	}
	if u := s.UniswapV2; u != nil {
		t.UniswapV2 = &config.UniswapV2SourceTable{SecretDir: secretDir(u.SecretRef), RPCURL: string(u.RPCURL), ChainID: u.ChainID,
			Pair: string(u.Pair), Base: string(u.Base)}
		a.set(&t.UniswapV2.MinReserve, "oracle.sources["+s.Name+"].uniswapV2.minReserve", u.MinReserve)
	}
	if r := s.Replay; r != nil {
		t.Replay = &config.ReplayTable{Series: r.Series, Times: strings.ToLower(string(cmp.Or(r.Times, v1alpha1.ReplayStepped))),
			Offset: int64(r.Offset)}
	}
	if sim := s.Simulated; sim != nil {
		t.Simulated = &config.SimulatedTable{Seed: sim.Seed, Start: 100 * scale, StepBps: 20}
		orDefault(&t.Simulated.StepBps, sim.StepBps)
		a.set(&t.Simulated.Start, "oracle.sources["+s.Name+"].simulated.start", sim.Start)
	}
	return t
}
