package config

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// standIns is the number of simulated sources that stand in where none is configured.
const standIns = 3

// resolve returns what a file that was checked means: amounts as fixed numbers, times as durations,
// and paths from the folder dir on.
func resolve(f File, dir string) *Config {
	units := f.Economics.units
	path := func(p string) string {
		if p == "" || filepath.IsAbs(p) {
			return p
		}
		return filepath.Join(dir, p)
	}
	secret := func(p string) credential.Dir { return credential.Dir(path(p)) }
	binaryField, rootField := f.Engine.fields()
	c := &Config{
		Name:       f.Daemon.Name,
		Mode:       Mode(f.Daemon.Mode),
		Tick:       Tick{Interval: ms(f.Tick.IntervalMS), Deadline: ms(f.Daemon.TickPeriodMS), FailHoldTicks: f.Tick.FailHoldTicks},
		Quarantine: Quarantine{ClearTicks: f.Daemon.QuarantineClearTicks, Release: Release(f.Quarantine.Release)},
		Engine: Engine{
			Type: EngineType(f.Engine.Type), FileProtocol: f.Engine.Protocol == "file", KernelOnly: f.Engine.Specs == "kernel",
			StartDeadline: ms(f.Engine.StartDeadlineMS), BinaryField: binaryField, RootField: rootField,
		},
		Paths: Paths{
			TauBin: path(f.Paths.TauBin), TauRoot: path(f.Paths.TauRoot), KernelSpec: path(f.Paths.KernelSpec),
			KernelInputs: path(f.Paths.KernelInputs), KernelOutputs: path(f.Paths.KernelOutputs),
			SpecsRoot: path(f.Paths.SpecsRoot), DataDir: path(f.Paths.DataDir), LedgerDir: path(f.Paths.LedgerDir),
		},
		Oracle: Oracle{
			MinQuorum: f.Oracle.MinQuorum, ToleranceBps: f.Oracle.ToleranceBps, MaxMoveBps: f.Oracle.MaxMoveBps, MaxSkew: ms(f.Oracle.MaxSkewMS),
		},
		Economics: Economics{
			FeeBpsBuy: f.Economics.FeeBpsBuy, FeeBpsSell: f.Economics.FeeBpsSell, SlippageBpsLimit: f.Economics.SlippageBpsLimit,
			GasUnitCost: units(f.Economics.GasUnitCost), TradeQty: units(f.Economics.TradeQty),
			MinProfit: units(f.Economics.MinProfit), BurnShareBps: f.Economics.BurnShareBps,
		},
		Signal: Signal{
			BandWindow: f.Signal.BandWindow, BandBps: f.Signal.BandBps, TargetBps: f.Signal.TargetBps,
			TrendWindow: f.Signal.TrendWindow, VolumeWindow: f.Signal.VolumeWindow, MinVolume: units(f.Signal.MinVolume),
		},
		Cooldown: Cooldown(f.Cooldown),
		Risk: Risk{
			MaxPositionTicks: f.Risk.MaxPositionTicks, MaxPositionQty: units(f.Economics.TradeQty),
			MaxDrawdownBps: f.Risk.MaxDrawdownBps, MaxTripsPerDay: f.Risk.MaxTripsPerDay, MaxDailyLossBps: f.Risk.MaxDailyLossBps,
			StopLossBps: f.Risk.StopLossBps, TrailingStopBps: f.Risk.TrailingStopBps, TakeProfitBps: f.Risk.TakeProfitBps,
			EmergencySlippageBps: f.Risk.EmergencySlippageBps,
		},
		Hours: resolveHours(f.TradingHours),
		Venue: resolveVenue(&f, secret),
		Ledger: Ledger{
			SnapshotTicks: f.Ledger.SnapshotTicks, SegmentBytes: f.Ledger.SegmentBytes,
			Retention: time.Duration(f.Ledger.RetentionHours) * time.Hour, Anchor: path(f.Ledger.Anchor),
		},
		Report: Report{
			Interval: ms(f.Report.IntervalMS), LeaseDuration: ms(f.Report.LeaseDurationMS),
			OnLeaseRisk: LeaseRisk(f.Report.OnLeaseRisk), Listen: f.Report.Listen,
		},
		Log:     Log(f.Log),
		Written: f,
	}
	if s := &f.Strategy; s.own() {
		c.Strategy = Strategy{Exec: s.Exec, Dir: dir, HTTP: s.HTTP, HTTPToken: credential.File(path(s.HTTPTokenFile)), Every: s.Every,
			Timeout: ms(s.TimeoutMS), History: s.History, SilentTicks: s.SilentTicks}
		if s.Inbox != nil {
			c.Strategy.Inbox = &Inbox{Listen: s.Inbox.Listen, Token: credential.File(path(s.Inbox.TokenFile))}
		}
		if s.TimeoutMS == 0 {
			c.Strategy.Timeout = c.Tick.Deadline / 2
		}
	}
	if n := f.Notify; n != nil {
		c.Notify = &Notify{Secret: secret(n.SecretDir), URL: n.URL, Headers: n.Headers}
	}
	if f.Oracle.MaxAgeHeldMS != nil {
		c.Oracle.MaxAgeHeld = ms(*f.Oracle.MaxAgeHeldMS)
	}
	if f.Risk.MaxPositionQty != nil {
		c.Risk.MaxPositionQty = units(*f.Risk.MaxPositionQty)
	}
	for _, s := range f.Oracle.Sources {
		c.Oracle.Sources = append(c.Oracle.Sources, resolveSource(s, f.Oracle.MaxAgeMS, units, path, secret))
	}
	if len(f.Oracle.Sources) == 0 {
		c.Oracle.Sources = standInSources(ms(f.Oracle.MaxAgeMS))
		c.Warnings = append(c.Warnings,
			fmt.Sprintf("oracle.sources is empty: %d simulated sources (seed 0) stand in for a market, on the paper venue only", standIns))
	}
	return c
}

func resolveSource(s SourceTable, maxAgeMS int64, units func(Scaled) fixed.Value, path func(string) string,
	secret func(string) credential.Dir) Source {
	out := Source{Name: s.Name, MaxAge: ms(maxAgeMS)}
	if s.MaxAgeMS != nil {
		out.MaxAge = ms(*s.MaxAgeMS)
	}
	switch {
	case s.HTTP != nil:
		h := s.HTTP
		out.HTTP = &HTTPSource{Secret: secret(h.SecretDir), Headers: h.Headers, URL: h.URL, Price: h.Price, Time: h.Time, Volume: h.Volume}
	case s.Pyth != nil:
		feed := strings.ToLower(strings.TrimPrefix(s.Pyth.Feed, "0x"))
		out.Pyth = &PythSource{
			URL: s.Pyth.URL, Feed: feed, MaxConfidenceBps: s.Pyth.MaxConfidenceBps,
			TokenFile: secret(s.Pyth.SecretDir).File(credential.Token),
			Stream:    s.Pyth.Updates == "stream",
		}
	case s.Chainlink != nil:
		c := s.Chainlink
		out.Chainlink = &ChainlinkSource{RPCURL: c.RPCURL, Secret: secret(c.SecretDir), ChainID: c.ChainID, Feed: c.Feed,
			Decimals: c.Decimals}
	case s.UniswapV2 != nil:
		u := s.UniswapV2
		out.UniswapV2 = &UniswapV2Source{
			RPCURL: u.RPCURL, Secret: secret(u.SecretDir), ChainID: u.ChainID, Pair: u.Pair, Base: u.Base, MinReserve: units(u.MinReserve),
		}
	case s.Replay != nil:
		out.Replay = &ReplaySource{
			Series: s.Replay.Series, File: path(s.Replay.File), Recorded: s.Replay.Times == timesRecorded, Offset: s.Replay.Offset,
			BeginMS: s.Replay.BeginMS,
		}
	case s.Simulated != nil:
		out.Simulated = &SimulatedSource{Seed: s.Simulated.Seed, Start: units(s.Simulated.Start), StepBps: s.Simulated.StepBps}
	}
	return out
}

func standInSources(maxAge time.Duration) []Source {
	var sources []Source
	for i := range standIns {
		var walk SimulatedTable
		newReader("", nil, nil).table(reflect.ValueOf(&walk).Elem(), "", nil)
		sources = append(sources, Source{
			Name: "simulated-" + strconv.Itoa(i+1), MaxAge: maxAge,
			Simulated: &SimulatedSource{Seed: walk.Seed, Start: fixed.Value(walk.Start), StepBps: walk.StepBps},
		})
	}
	return sources
}

func ms(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
