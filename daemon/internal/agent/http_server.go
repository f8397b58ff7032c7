package agent

import (
	"cmp"
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// These are the addresses of a daemon in a pod whose configuration names none, or can't be read.
const (
	defaultListen      = ":8080"
	defaultInboxListen = ":8081"
)

// labels converts values to strings, for use as metric labels.
func labels[T ~string](values ...T) []string {
	all := make([]string, len(values))
	for i, v := range values {
		all[i] = string(v)
	}
	return all
}

// web is the daemon's HTTP server, and the dashboard that it serves.
type web struct {
	server *report.Server
	page   *dashboard.Page
}

// listen serves the status, the metrics and the dashboard until the run ends. A Member ignores addr.
func (d *daemon) listen(ctx context.Context, addr string, tick config.Tick) (web, error) {
	options := report.Options{
		Listen:          addr,
		Mount:           d.member.Dashboard,
		AgentID:         d.stateFolder.id(),
		Interval:        tick.Interval,
		Deadline:        tick.Deadline,
		Version:         d.version,
		Log:             d.log.WithName("http"),
		DroppedLogLines: d.logQueue.Dropped,
		Anomalies:       labels(core.Codes()...),
		Sides:           labels(core.Buy, core.Sell, core.Burn),
		Results:         labels(core.Results()...),
		MCPRefusals:     mcp.RefusalReasons(),
	}
	var stateDirs []string
	if d.Setup != nil {
		stateDirs = append(stateDirs, d.Config.Paths.StateDir)
		id := agentspec.IdentityOf(d.Config.Resource)
		options.Name = id.Name
		options.Mode = id.Mode
		options.Market = string(id.Market)
		options.SimulatedPrices = d.Config.SimulatedPrices()
		options.CommandFlags = d.Config.CommandFlags
	}
	options.MayRead = d.token.MayRead(d.stateFolder.readToken(), stateDirs...)
	server, err := report.Listen(options) //nolint:contextcheck // it keeps serving after ctx is cancelled
	if err != nil {
		return web{}, err
	}
	serving, stop := context.WithCancel(context.WithoutCancel(ctx))
	// Without a valid configuration, the dashboard only shows why the daemon halted.
	shown := dashboard.Options{Name: "TauDaemon", Status: server.Status}
	if d.Setup != nil {
		shown.Name = d.Config.Name + ", " + string(d.Config.Mode)
		shown.LedgerDir = d.Config.Paths.LedgerDir
		shown.RecordsPerTick = d.Config.Tick.RecordsPerTick()
		shown.StateDir = d.Config.Paths.StateDir
		shown.Token = d.token
		server.Handle("GET /unread-responses", transcript.UnreadHandler(d.Config.Paths.StateDir))
		if sandbox := d.Config.Venue.Sandbox; sandbox != "" {
			shown.Name += " on the " + sandbox
		}
		c := d.Config
		shown.Market = c.Venue.Symbol()
		if shown.Market != "" {
			shown.Name += ", " + shown.Market
		}
		shown.RealMoney = c.Mode == config.ModeLive && c.Venue.Sandbox == ""
		shown.SimulatedPrices = c.SimulatedPrices()
		if c.Strategy.Candles != nil {
			shown.Candle = tick.Interval
		}
		shown.Freezes = c.FreezeAtLimit
		shown.Hourly = hourlyCandles(c)
		shown.History = history.New(history.Agent{
			Name: c.Name, Market: cmp.Or(c.Venue.Symbol(), "unknown"), Mode: string(c.Mode), RealMoney: shown.RealMoney,
			IntervalMillis: tick.Interval.Milliseconds(), Inbox: c.Strategy.Inbox != nil, Exchanges: c.Exchanges,
			SimulatedPrices: c.SimulatedPrices(),
		})
	}
	shown.InPortfolio = d.member.InPortfolio
	shown.Others = d.member.Others
	dashboard := dashboard.New(shown)
	server.Handle("GET /{$}", dashboard.Document())
	server.Handle("GET /events", dashboard.Events())
	server.Handle("GET /streams", dashboard.Streams())
	server.Handle("GET /ticks", dashboard.History)
	server.Handle("GET /trades", dashboard.Trades())
	server.Handle("POST /control", dashboard.Control())
	task.Go(task.Supervisor(ctx), func() { dashboard.Run(serving) })
	d.member.web.Store(&web{server, dashboard})
	if options.Mount == nil && server.NotListening() == "" {
		d.host.LogDashboard(d.log, server.Addr())
		shown.Token.PrintLink(server.Addr())
	}
	ended := make(chan struct{})
	task.Go(task.Supervisor(ctx), func() {
		defer close(ended)
		if err := server.Serve(serving); err != nil {
			d.log.Error(err, "the HTTP server ended")
		}
	})
	d.closers.addStop(httpServer, func() {
		stop()
		<-ended
	})
	return web{server, dashboard}, nil
}

// hourlyCandles returns the hourly candles of the agent's first exchange, or nil if it names none.
func hourlyCandles(c *config.Config) dashboard.LatestCandles {
	source, err := config.NewCandleSource(cmp.Or(c.Exchanges...), c.Resource.Spec.Market, time.Hour)
	if err != nil {
		return nil
	}
	return exchange.NewClient(source).Latest
}
