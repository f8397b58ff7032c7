package main

import (
	"context"
	"fmt"
	"io"
	"time"
)

// group is the cases whose input grows in the same way.
type group struct {
	// size is the usual size, in unit.
	size    int
	unit    string
	prepare func(context.Context, *site) error
	// cases run in this order, but each also works alone.
	cases []benchCase
}

// benchCase is one row of the table.
type benchCase struct {
	// name begins with the command, the tool or the endpoint, and is unique.
	name    string
	measure measurement
	floor   *floor
}

type measurement func(context.Context, *site) (cost, error)

// groups returns all cases. cases_test.go lists what has none, with the reasons.
func groups() []group {
	return []group{
		{10, "markets", writeMarkets, portfolioCases()},
		{500, "unknown keys", writeUnknownKeys, []benchCase{{name: "taud check (invalid file)",
			measure: func(ctx context.Context, s *site) (cost, error) { return s.run(ctx, io.Discard, 2, "check") },
		}}},
		{3, "days of 15 s ticks", writeLedger, ledgerCases()},
		{
			45_000, "candles", func(_ context.Context, s *site) error { return s.writeCandles(s.size) },
			[]benchCase{
				alone("backtest --data candles.csv").over(hashingCandles),
				alone("backtest --data candles.csv --html out.html"),
			},
		},
		{
			10, "settings", func(_ context.Context, s *site) error { return s.writeCandles(ticksPerDay) },
			[]benchCase{{name: "taud backtest (search)", measure: search}},
		},
		{
			20_000, "steps of a spec", writeSpecInputs, []benchCase{
				alone("spec run parity.tau --inputs inputs.csv"),
				// The work of these does not depend on the size.
				alone("spec check parity.tau"), alone("spec show parity.tau"), alone("schema"), alone("version"),
			},
		},
	}
}

// portfolioCases use another agent for each proposal, so that no case changes the work of the next one.
func portfolioCases() []benchCase {
	return []benchCase{
		{name: "taud init --markets", measure: func(ctx context.Context, s *site) (cost, error) {
			return s.run(ctx, io.Discard, 0, "init new --capital 100000 --markets "+s.markets())
		}},
		alone("check").as("(new)"),
		{name: "taud run (first start)", measure: start},
		asking("status"), asking("status --json"), asking("status --details"), asking("check"), asking("dashboard"),
		asking("why"), asking("history"), asking("trades"), asking("report"), asking("replay"), asking("ledger verify"),
		endpoint("/"), firstRequest("/events"), endpoint("/statusz"), endpoint("/metrics"),
		endpoint("/livez"), endpoint("/readyz"),
		tool("get_status", `{}`), tool("get_trades", `{}`),
		tool("get_candles", `{"market": "M0/USD"}`),
		{name: "taud mcp propose", measure: proposeByTool},
		{name: "taud mcp get_proposal", measure: getProposal},
		{name: "POST /mcp", measure: callOverHTTP},
		{name: "POST /NAME (webhook)", measure: func(ctx context.Context, s *site) (cost, error) {
			return s.withDaemon(ctx, func() (cost, error) { return cost{}, s.propose(ctx, "m5") })
		}},
		{name: "POST /control", measure: pressPause},
		decision("approve", "m1"), decision("deny", "m2"),
		{name: "taud reduce", measure: reduce},
		asking("pause"), asking("flatten"), asking("halt"), asking("resume"),
		{name: "taud status (stopped)", measure: func(ctx context.Context, s *site) (cost, error) {
			if err := s.runOnce(ctx); err != nil {
				return cost{}, err
			}
			return s.run(ctx, io.Discard, 1, "status")
		}},
		{name: "taud run (restart)", measure: func(ctx context.Context, s *site) (cost, error) {
			if err := s.runOnce(ctx); err != nil {
				return cost{}, err
			}
			return start(ctx, s)
		}},
	}
}

func ledgerCases() []benchCase {
	return []benchCase{
		alone("backtest --data candles.csv --ledger new"),
		alone("backtest --data ledger").over(unpacking),
		alone("replay ledger").over(unpackingAndHashing),
		alone("report ledger").over(unpacking),
		alone("report ledger --html out.html").over(unpacking),
		alone("report ledger --since 24h"),
		alone("trades ledger").over(unpacking),
		alone("history ledger"),
		alone("history ledger --since 365d").over(unpacking),
		alone("why --ledger ledger --tick 1000"),
		alone("ledger verify ledger").over(unpackingAndHashing),
		alone("ledger show ledger").over(unpackingAndHashing),
		alone("ledger show ledger --json").over(unpacking),
		alone("ledger spec ledger 01_profit_witness.tau"),
		alone("ledger prove ledger 1000"),
		alone("ledger verify-proof proof --key ledger/ledger.pub").
			after("ledger prove ledger 1000 --out proof").named("taud ledger verify-proof"),
		alone("ledger backup ledger backup").over(unpackingAndHashing),
		alone("ledger export ledger exported --last 10000"),
		alone("ledger restore saved restored").after("ledger backup ledger saved").over(unpackingAndHashing),
		alone("ledger rotate-key ledger"),
		{name: "taud run (long ledger)", measure: start},
		firstRequest("/trades"), firstRequest("/events?whole"), endpoint("/ticks?last=1000"),
		firstRequest("/streams?record=1000"),
		asking("status").as("(long ledger)"),
		tool("get_trades", `{}`).as("(long ledger)"), tool("get_history", `{"since": "365d"}`),
		tool("explain_tick", `{}`),
	}
}

// alone is a command that needs no daemon.
func alone(line string) benchCase {
	return benchCase{name: "taud " + line, measure: func(ctx context.Context, s *site) (cost, error) {
		return s.run(ctx, io.Discard, 0, line)
	}}
}

// asking is a command that runs while the daemon does.
func asking(line string) benchCase {
	return benchCase{name: "taud " + line, measure: func(ctx context.Context, s *site) (cost, error) {
		return s.withDaemon(ctx, func() (cost, error) { return s.run(ctx, io.Discard, 0, line) })
	}}
}

// endpoint is a request to the port of the dashboard. Its CPU time is the mean of several, because a
// garbage collection takes longer than one request.
func endpoint(path string) benchCase { return requests(path, 20) }

// firstRequest is endpoint for a response that the daemon caches, or gives only once a second.
func firstRequest(path string) benchCase { return requests(path, 1) }

func requests(path string, count int) benchCase {
	return benchCase{name: "GET " + path, measure: func(ctx context.Context, s *site) (cost, error) {
		used, err := s.withDaemon(ctx, func() (_ cost, err error) {
			for i := 0; i < count && err == nil; i++ {
				err = s.get(ctx, io.Discard, path)
			}
			return cost{}, err
		})
		used.cpu /= time.Duration(count)
		return used, err
	}}
}

// tool is the start of taud mcp, and one call.
func tool(name, arguments string) benchCase {
	return benchCase{name: "taud mcp " + name, measure: func(ctx context.Context, s *site) (cost, error) {
		return s.withDaemon(ctx, func() (cost, error) { return s.callTool(ctx, name, arguments) })
	}}
}

// decision approves or denies a buy of an agent.
func decision(verb, agent string) benchCase {
	return benchCase{name: "taud " + verb, measure: func(ctx context.Context, s *site) (cost, error) {
		id, err := s.buyRequest(ctx, agent)
		if err != nil {
			return cost{}, err
		}
		return asking(verb+" "+id).measure(ctx, s)
	}}
}

func (c benchCase) over(f *floor) benchCase {
	c.floor = f
	return c
}

func (c benchCase) named(name string) benchCase {
	c.name = name
	return c
}

// as adds a note to the name.
func (c benchCase) as(note string) benchCase { return c.named(c.name + " " + note) }

// after first runs a command that is not measured.
func (c benchCase) after(line string) benchCase {
	measure := c.measure
	c.measure = func(ctx context.Context, s *site) (cost, error) {
		if _, err := s.output(ctx, line); err != nil {
			return cost{}, err
		}
		return measure(ctx, s)
	}
	return c
}

// start measures taud run until its agents are ready, and leaves it running.
func start(ctx context.Context, s *site) (cost, error) {
	if err := s.startDaemon(ctx); err != nil {
		return cost{}, err
	}
	return runningCost(s.daemon.Process.Pid)
}

// runOnce makes sure that the daemon has run, and is stopped.
func (s *site) runOnce(ctx context.Context) error {
	if err := s.startDaemon(ctx); err != nil {
		return err
	}
	return s.stopDaemon()
}

func search(ctx context.Context, s *site) (cost, error) {
	line := fmt.Sprintf("backtest --data candles.csv --set risk.stopLossBps=101..%d/1", 100+s.size)
	return s.run(ctx, io.Discard, 0, line)
}

// buy is the arguments of propose for a market.
func buy(market string) string {
	return fmt.Sprintf(`{"market": %q, "want": "long", "id": "first", "why": "a benchmark"}`, market)
}

func proposeByTool(ctx context.Context, s *site) (cost, error) {
	return tool("propose", buy("M3/USD")).measure(ctx, s)
}

func getProposal(ctx context.Context, s *site) (cost, error) {
	if _, err := tool("propose", buy("M4/USD")).measure(ctx, s); err != nil {
		return cost{}, err
	}
	return tool("get_proposal", `{"market": "M4/USD", "id": "first"}`).measure(ctx, s)
}

func reduce(ctx context.Context, s *site) (cost, error) {
	if _, err := tool("propose", buy("M7/USD")).measure(ctx, s); err != nil {
		return cost{}, err
	}
	return asking("reduce --keep 50% --agent m7").measure(ctx, s)
}
