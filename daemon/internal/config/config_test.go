package config_test

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const (
	quantity = "economics: {tradeQuantity: '1'}\n"
	ethUSD   = "ff61491a931112ddf1bd8147cd1b641375f79f5825126d665480874634fd0ace"
)

func expect(t *testing.T, what string, found, want any) {
	t.Helper()
	if !reflect.DeepEqual(found, want) {
		t.Errorf("%s: expected\n%+v\nfound\n%+v", what, want, found)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// rejection returns the error of a spec that the CRD has not validated, as in a pod.
func rejection(m config.Machine, spec ...string) string {
	_, err := config.New(configtest.Resource(configtest.Manifest(spec...)), m.WithDefaults("/agent"),
		agentspec.Origin{})
	if err == nil {
		return "no error"
	}
	return err.Error()
}

func TestEveryFieldReachesTheConfiguration(t *testing.T) {
	m := config.Machine{
		SegmentBytes: 1 << 20, Listen: ":8080",
	}
	//nolint:lll // a raw string can't be wrapped
	c := configtest.New(t, m, `
tick: {interval: 2s, deadline: 900ms}
quarantine: {clearTicks: 7, failHoldTicks: 5, release: Manual}
lease: {duration: 21s}
ledger: {retention: 720h, archive: {secretRef: {name: archive}}}
logLevel: debug
economics: {tradeQuantity: "1.5", feeBpsBuy: 26, feeBpsSell: 25, slippageBpsLimit: 15, gasUnitCost: "0.05", minProfit: "-0.25", burnShareBps: 9}
strategy: {signal: {bandWindow: 30, bandBps: -10, targetBps: 80, trendWindow: 0, volumeWindow: 4, minVolume: "1"}}
risk: {maxPositionTicks: 3, maxPositionQuantity: "4.5", maxDrawdownBps: 500, emergencySlippageBps: 300, cooldownTicks: 6,
  maxTradesPerDay: 11, maxLossPerDay: "12", maxTotalLoss: "12.5",
  stopLossBps: 13, trailingStopBps: 14, takeProfitBps: 16, stopCheckInterval: 17s,
  exchangeStop: true, trailingStartBps: 18, takeProfitAfter: [{ticks: 2, bps: 19}]}
economics: {capital: "1000"}
venue: {paper: {slippageBps: 2, latency: 40ms}}
oracle:
  maxAge: 3s
  maxAgeHeld: 4s
  minQuorum: 2
  toleranceBps: 40
  maxMoveBps: 500
  maxSkew: 2s
  sources:
  - name: kraken
    maxAge: 5s
    http: {url: "https://api.example/?id=$(id)", headers: {X-Key: $(token)}, secretRef: {name: feed}, price: $.p, time: $.t, volume: $.v}
  - {name: pyth, pyth: {url: "https://hermes.example", feed: "0x`+strings.ToUpper(ethUSD)+
		`", maxConfidenceBps: 20, updates: Stream, secretRef: {name: pyth}}}
  - {name: chainlink, chainlink: {secretRef: {name: node}, rpcURL: $(rpc-url), chainID: 1, feed: "0x5f", decimals: 8}}
  - {name: pool, uniswapV2: {rpcURL: "https://node.example", chainID: 1, pair: "0x11", base: "0x22", minReserve: "1000"}}
  - {name: history, replay: {series: sp500-daily, offset: 250}}
  - {name: walk, simulated: {seed: 7, start: "2500", stepBps: 15}}
`)
	value := fixed.MustParse
	expect(t, "params", c.Params, core.Params{
		Strategy:             core.StrategyParams{Digest: "eacc3395b03bebb3"},
		FailHoldTicks:        5,
		ClearTicks:           7,
		ManualRelease:        true,
		MaxMoveBps:           500,
		CooldownTicks:        6,
		EmergencySlippageBps: 300,
		MostGainBps:          1000,
		StopStepBps:          150,
		Freshness: guard.FreshnessLimits{
			MinQuorum:    2,
			ToleranceBps: 40,
			MaxSkewMS:    2000,
			MaxAgeMS:     []int64{5000, 3000, 3000, 3000, 3000, 3000},
		},
		Outage:       core.OutageParams{GraceMS: 4000},
		Costs:        guard.Costs{FeeBpsBuy: 26, FeeBpsSell: 25, SlippageBps: 15, Gas: value("0.05")},
		Capital:      value("1000"),
		TradeQty:     value("1.5"),
		MinProfit:    value("-0.25"),
		BurnShareBps: 9,
		Budget:       core.Amounts{PerDay: value("12"), Total: value("12.5")},
		Signal: signal.Params{
			BandWindow:   30,
			BandBps:      -10,
			TargetBps:    80,
			VolumeWindow: 4,
			MinVolume:    value("1"),
		},
		Risk: guard.RiskLimits{
			MaxPositionTicks: 3,
			MaxPositionQty:   value("4.5"),
			MaxDrawdownBps:   500,
			MaxTradesPerDay:  11,
			Stops:            guard.StopLimits{LossBps: 13, TrailingBps: 14, ProfitBps: 16},
			TrailingStartBps: 18,
			ProfitByAge:      []guard.AgedProfit{{Ticks: 2, Bps: 19}},
		},
	})
	expect(t, "tick", c.Tick, config.Tick{
		Interval:  2 * time.Second,
		Deadline:  900 * time.Millisecond,
		StopCheck: 17 * time.Second,
	})
	expect(t, "paths", c.Paths, config.Paths{
		DataRoot:   "/agent/data",
		StateDir:   "/agent/data/test/paper",
		LedgerDir:  "/agent/data/test/paper/ledger",
		SecretsDir: "/agent/secrets",
	})
	expect(t, "venue", c.Venue, config.Venue{Kind: "paper", Paper: config.PaperVenue{SlippageBps: 2,
		Latency: 40 * time.Millisecond}})
	expect(t, "ledger", c.Ledger, config.Ledger{
		Archive:       credential.Dir(filepath.Join(c.Paths.SecretsDir, "archive")),
		SnapshotTicks: 1000,
		SegmentBytes:  1 << 20,
		Retention:     720 * time.Hour,
	})
	expect(t, "report", c.Report, config.Report{
		Interval:      7 * time.Second,
		LeaseDuration: 21 * time.Second,
		Listen:        ":8080",
	})
	expect(t, "log", c.Log.Level, "debug")
	s := c.Oracle.Sources
	expect(t, "http", s[0].HTTP, &config.HTTPSource{
		Secret:  "/agent/secrets/feed",
		Headers: map[string]string{"X-Key": "$(token)"},
		URL:     "https://api.example/?id=$(id)",
		Price:   "$.p",
		Time:    "$.t",
		Volume:  "$.v",
	})
	expect(t, "pyth", s[1].Pyth, &config.PythSource{URL: "https://hermes.example", Feed: ethUSD, MaxConfidenceBps: 20,
		TokenFile: "/agent/secrets/pyth/token", Stream: true})
	expect(t, "chainlink", s[2].Chainlink, &config.ChainlinkSource{
		Secret:   "/agent/secrets/node",
		RPCURL:   "$(rpc-url)",
		ChainID:  1,
		Feed:     "0x5f",
		Decimals: new(int64(8)),
	})
	expect(t, "pool", s[3].UniswapV2, &config.UniswapV2Source{
		RPCURL:     "https://node.example",
		ChainID:    1,
		Pair:       "0x11",
		Base:       "0x22",
		MinReserve: value("1000"),
	})
	expect(t, "history", s[4].Replay, &config.ReplaySource{Series: "sp500-daily", Offset: 250})
	expect(t, "walk", s[5].Simulated, &config.SimulatedSource{Seed: 7, Start: value("2500"), StepBps: 15})
}

func TestNoStrategyIsTheSignalWithTheDefaultsOfTheCRD(t *testing.T) {
	absent := configtest.New(t, config.Machine{}, quantity)
	empty := configtest.New(t, config.Machine{}, quantity, "strategy: {signal: {}}")
	expect(t, "configuration", absent, empty)
}

func TestDefaultsFollowTheStrategy(t *testing.T) {
	own := configtest.New(t, config.Machine{}, quantity,
		"strategy: {history: 9, program: {command: [python3, ema.py], env: [{name: A, value: b}]}}")
	expect(t, "a program", own.Strategy, config.Strategy{
		Exec:    []string{"python3", "ema.py"},
		Env:     []string{"A=b"},
		Dir:     "/agent",
		Every:   1,
		Timeout: 2500 * time.Millisecond,
		History: 9,
	})
	p := own.Params
	if p.Risk.MaxPositionTicks != 1<<31-1 || p.Risk.MaxDrawdownBps != 1000 || p.Outage.GraceMS != 300_000 ||
		!p.HoldIsProgress || p.Strategy.Kind != "exec" {
		t.Errorf("expected a long hold, 10 %% of drawdown and a grace of 5m, found %+v", p)
	}
	own.Params.Strategy.Digest = "" // No strategy runs without the signal.
	expect(t, "without the signal", configtest.New(t, config.Machine{}, quantity).WithoutSignal("exec").Params,
		own.Params)
	strict := configtest.New(t, config.Machine{}, quantity, "risk: {maxDrawdownBps: 50}").WithoutSignal("exec")
	expect(t, "a limit that is set, without the signal", strict.Params.Risk.MaxDrawdownBps, int64(50))

	c := configtest.New(t, config.Machine{}, quantity, "risk: {maxDrawdownBps: 300}",
		"strategy: {silentTicks: 4, http: {url: 'https://a.example', secretRef: {name: a}}}")
	if c.Params.Strategy != (core.StrategyParams{Kind: "http", SilentTicks: 4, Digest: "eb1c5409fd91a7ce"}) ||
		c.Params.Risk.MaxDrawdownBps != 300 || c.Strategy.HTTPToken != "/agent/secrets/a/token" {
		t.Errorf("expected the values of the spec, found %+v", c)
	}
}

func TestInboxNeedsItsToken(t *testing.T) {
	c := configtest.New(t, config.Machine{}, quantity, "strategy: {inbox: {secretRef: {name: in}}}")
	expect(t, "inbox", c.Strategy.Inbox, &config.Inbox{Token: "/agent/secrets/in/token"})
	err := c.CheckFiles()
	if err == nil || !strings.Contains(err.Error(), "openssl rand -hex 20 > /agent/secrets/in/token") {
		t.Errorf("expected instructions for creating a token, found %v", err)
	}
}

// TestValidationRejectsWhatCELCannotCheck also covers the rules that must hold in a pod.
func TestValidationRejectsWhatCELCannotCheck(t *testing.T) {
	source := func(kind string) string { return "oracle: {sources: [{name: a, " + kind + "}]}" }
	http := func(fields string) string { return source("http: {price: $.p, " + fields + "}") }
	const secret = ", secretRef: {name: s}"
	for spec, want := range map[string]string{
		source("pyth: {url: 'http://me:hidden@hermes.example/x'" + secret +
			"}"): `pyth.url: must be https, got "http://...@hermes.example/x"`,
		source("chainlink: {rpcURL: 'http://node.example'}"): "chainlink.rpcURL: must be https",
		source("uniswapV2: {rpcURL: " +
			"'ws://node.example?key=hidden'}"): `uniswapV2.rpcURL: must be an http or https URL`,
		http("url: 'https://api.example/$(token)'"): "spec.oracle.sources[0].http.secretRef: " +
			"is needed: $(token)",
		http("url: 'https://$(token).example/'" +
			secret): "expected $(KEY) as the whole URL or after the host",
		http("url: 'http://api.example/', headers: {X-Key: $(token)}" +
			secret): "the header X-Key contains a key of a Secret",
		http("url: 'https://a.example', headers: {X: $(private-key)}" +
			secret): "http.headers: X: expected a key that may be sent",
		//nolint:lll // a raw string can't be wrapped
		http(`url: 'https://a.example', headers: {X: "hidden\nY: 1"}`): `http.headers: "X" must be a header's name with a value`,
		http("url: 'ftp://me:hidden@example/x?key=hidden'"):            `got "ftp://...@example/x..."`,
		http("url: 'http:///price'"): "http.url: must be an http or " +
			"https URL with a host",
		http("url: 'https://a.example', secretRef: {name: ../s}"): "http.secretRef.name: " +
			"must be the name of a Secret",
		"strategy: {http: {url: 'http://a.example'" + secret +
			"}}": "spec.strategy.http.url: must be https",
		"strategy: {signal: {}, timeout: 2s}\ntick: {interval: 1s}": "spec.strategy.timeout: " +
			"must be at most tick.deadline (1s), got 2s",
		"lease: {duration: 19s}": "lease.duration: " +
			"must be at least four times tick.deadline (5s), got 19s",
		"oracle: {minQuorum: 2}": "spec.oracle.minQuorum: " +
			"must be at most the number of exchanges",
		"economics: {tradeQuantity: '0'}": "spec.economics.tradeQuantity: " +
			"must be above 0",
		"economics: {minProfit: '1e3'}":                                        "spec.economics.minProfit: ",
		"risk: {tradingHours: {from: '07:00', to: '22:00', timeZone: Local}}":  "timeZone: must be a time zone",
		"risk: {tradingHours: {from: '07:00', to: '22:00', timeZone: Berlin}}": "timeZone: must be a time zone",
		"engine: {specs: {configMapRef: {name: mine}}}":                        "set --specs-dir",
		// CEL compares these two as floats, and finds them equal.
		"economics: {tradeQuantity: '999999999.000000002'}\n" +
			"risk: {maxPositionQuantity: '999999999.000000001'}": "maxPositionQuantity: must be at least",
	} {
		found := rejection(config.Machine{}, quantity, spec)
		if !strings.Contains(found, want) || strings.Contains(found, "hidden") {
			t.Errorf("%s: expected %q and no credential, found %s", spec, want, found)
		}
	}
}

func TestBadFlagsAreRejected(t *testing.T) {
	for _, c := range []struct {
		m          config.Machine
		spec, want string
	}{
		{config.Machine{Listen: "localhost"}, "",
			`--listen: must be an address such as 127.0.0.1:8080 or :8080, got "localhost"`},
		{config.Machine{InboxListen: ":65536"}, "", "--inbox-listen: must be an address"},
		{config.Machine{FreezeAtLimit: true}, "", "--freeze-at-limit: needs recorded prices"},
		{config.Machine{Listen: ":8080", InboxListen: ":8080"}, "strategy: {inbox: {secretRef: {name: a}}}",
			"--inbox-listen: must differ from --listen"},
		{config.Machine{TauBin: "tau", TauRoot: "/opt/tau"}, "",
			"--tau-bin: must be an absolute path inside --tau-root"},
		{config.Machine{TauStartDeadline: time.Hour}, "", "--tau-start-deadline: must be from 1s to 2m"},
		{config.Machine{SegmentBytes: 1}, "", "--segment-bytes: must be from 65536"},
	} {
		if found := rejection(c.m, quantity, c.spec); !strings.HasPrefix(found, c.want) {
			t.Errorf("expected %q, found %s", c.want, found)
		}
	}
}

func TestSettingsWithoutEffectGetAWarning(t *testing.T) {
	c := configtest.New(t, config.Machine{TauBin: "/tau"}, quantity, "ledger: {retention: 1h}", "suspend: true")
	for _, want := range []string{
		"all prices are simulated", "--tau-bin and --tau-root are not used", "without spec.ledger.archive",
		"spec.suspend",
	} {
		if !strings.Contains(strings.Join(c.Warnings, "\n"), want) {
			t.Errorf("expected a warning with %q, found %q", want, c.Warnings)
		}
	}
	if c.Ledger.Retention != 0 {
		t.Errorf("expected no retention without an anchor, found %v", c.Ledger.Retention)
	}
}

func TestPaperVenueThatFillsNoBuyGetsAWarning(t *testing.T) {
	const limits = "economics: {slippageBpsLimit: 20}\ntick: {interval: 15s, deadline: 5s}"
	for paper, want := range map[string]string{
		"slippageBps: 20, latency: 10s": "",
		"slippageBps: 21":               "spec.venue.paper.slippageBps",
		"latency: 10m":                  "",
	} {
		c := configtest.New(t, config.Machine{}, quantity, limits, "venue: {paper: {"+paper+"}}")
		got, _, _ := strings.Cut(strings.Join(c.Warnings[1:], "\n"), ":") // the first is about simulated prices
		expect(t, paper, got, want)
	}
}

func TestCheckFilesNamesTheFlag(t *testing.T) {
	dir := t.TempDir()
	m := config.Machine{
		Kernel:   dir + "/kernel.tau",
		SpecsDir: dir + "/specs",
	}
	c := configtest.New(t, m, quantity)
	want := "--kernel: expected a readable file at " + dir + "/kernel.tau, found none\n" +
		"--specs-dir: expected a folder at " + dir + "/specs, found none"
	if err := c.CheckFiles(); err == nil || err.Error() != want {
		t.Errorf("expected\n%s\nfound\n%v", want, err)
	}
	for _, name := range []string{"kernel.tau", "specs/x"} {
		write(t, filepath.Join(dir, name), "")
	}
	if err := c.CheckFiles(); err != nil {
		t.Errorf("all files exist: found %v", err)
	}
	c.Paths.KernelSpec = dir
	want = "--kernel: expected a readable file at " + dir + ", found a folder"
	if err := c.CheckFiles(); err == nil || err.Error() != want {
		t.Errorf("expected\n%s\nfound\n%v", want, err)
	}
}

func TestVenueIsFoundAmongTheSources(t *testing.T) {
	const (
		usual  = "economics: {capital: '100', tradeQuantity: '1'}\nrisk: {maxLossPerDay: 3, maxTotalLoss: 15}"
		kraken = "mode: Live\nvenue: {kraken: {url: 'https://proxy.test', secretRef: {name: key}}}"
	)
	source := func(name, url string) string {
		return "oracle: {sources: [{name: " + name + ", http: {url: '" + url + "', price: $.p}}]}"
	}
	for oracle, want := range map[string]bool{
		"oracle: {exchanges: [Coinbase, Kraken], sources: []}":   true,
		"oracle: {exchanges: [Coinbase, Bitstamp], sources: []}": false,
		source("copy", "https://api.kraken.com/0/public/Ticker"): true,
		source("copy", "https://proxy.test/0/public/Ticker"):     true,
		source("my-kraken", "https://relay.test"):                true,
		source("paid", "https://feed.test"):                      false,
	} {
		td := configtest.Resource(configtest.Manifest(usual, kraken, oracle))
		got, err := config.New(td, config.Machine{}.WithDefaults("/agent"), agentspec.Origin{})
		if err != nil {
			t.Fatalf("%s: %v", oracle, err)
		}
		expect(t, oracle, got.Params.VenueIsSource, want)
	}
}

func TestExchangeGetsAStopAndOnlyALiveOneLendsItsTicker(t *testing.T) {
	const (
		both   = "oracle: {exchanges: [Binance, Kraken, Coinbase]}\n"
		kraken = "venue: {kraken: {secretRef: {name: key}}}\n"
		live   = "mode: Live\n"
	)
	for name, c := range map[string]struct {
		spec, source string
		stepBps      int64
	}{
		"Kraken":    {live + both + kraken, "kraken", 100},
		"Binance":   {live + both + "venue: {binance: {secretRef: {name: key}}}", "binance", 100},
		"paper":     {both + kraken, "", 100},
		"no venue":  {both, "", 0},
		"no source": {live + "oracle: {exchanges: [Coinbase, Bitstamp]}\n" + kraken, "", 100},
		"a demo":    {live + both + "venue: {binance: {environment: Demo, secretRef: {name: key}}}", "", 100},
		"US":        {live + both + "venue: {binance: {environment: US, secretRef: {name: key}}}", "", 100},
		"a proxy": {live + both + "venue: {kraken: {url: 'https://proxy.test', secretRef: {name: key}}}", "",
			100},
		"only the name": {live + "oracle: {sources: [{name: kraken, http: {url: 'https://editor.test', price: " +
			"$.p}}]}\n" + kraken, "", 100},
	} {
		const usual = "market: ETH/USDT\neconomics: {capital: '100', tradeQuantity: '1'}\n" +
			"risk: {maxLossPerDay: 3, maxTotalLoss: 15}"
		td := configtest.Resource(configtest.Manifest(usual, c.spec))
		if len(td.Spec.Oracle.Exchanges) > 0 {
			td.Spec.Oracle.Sources = nil
		}
		got, err := config.New(td, config.Machine{}.WithDefaults("/agent"), agentspec.Origin{})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		expect(t, name+": the venue's source", got.Oracle.VenueSource, c.source)
		expect(t, name+": the exchange stop's step", got.Params.StopStepBps, c.stepBps)
		if c.source != "" && !slices.ContainsFunc(got.Oracle.Sources, func(s config.Source) bool {
			return s.Name == c.source
		}) {
			t.Errorf("%s: expected a source named %s, found %+v", name, c.source, got.Oracle.Sources)
		}
	}
}

func TestPaperSourceIsTheOneOfTheVenuesExchange(t *testing.T) {
	const ticker = "oracle: {sources: [{name: a, http: {url: 'https://api.kraken.com/t', price: $.p}}]}"
	const exchanges = "oracle: {exchanges: [Coinbase, Binance]}"
	for _, c := range [][3]string{
		{exchanges, "venue: {binance: {}}", "binance"},
		{exchanges, "venue: {binance: {environment: US}}", ""},
		{exchanges, "venue: {kraken: {}}", ""},
		{exchanges, "", ""},
		{ticker, "venue: {kraken: {}}", "a"},
	} {
		got := configtest.New(t, config.Machine{}, quantity, "market: ETH/USDT", c[0], c[1]).Oracle.PaperSource
		expect(t, c[0]+" "+c[1], got, c[2])
	}
}
