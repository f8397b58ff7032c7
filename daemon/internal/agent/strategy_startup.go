package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// Strategy is a user-supplied strategy, which must be closed.
type Strategy interface {
	proposal.Strategy
	io.Closer
}

// NewStrategy returns the configured strategy, or nil if there is none to call. A request waits for
// at most timeout.
func NewStrategy(c *config.Config, timeout time.Duration, log logr.Logger) Strategy {
	switch s := &c.Strategy; s.Kind() {
	case "exec":
		return strategy.NewExec(strategy.Program{
			Command: s.Exec, Dir: s.Dir, Env: s.Env, Timeout: timeout, Pause: time.Second,
			Log: log.WithName("strategy"), Private: privatePaths(c), Unconfined: s.Unconfined,
			Network: mayUseNetwork(s), Port: portOf(c.Report.Listen),
		})
	case "http":
		if s.Image != "" {
			return strategy.NewContainer(s.HTTP, timeout)
		}
		return strategy.NewHTTP(s.HTTP, s.HTTPToken, timeout)
	}
	return nil
}

// mayUseNetwork reports whether the strategy's program gets the network. A sandbox that can't close a port
// would let the program take the machine's cloud role from the metadata service, so the user must allow that.
// Without a sandbox, nothing can withhold the network.
func mayUseNetwork(s *config.Strategy) bool {
	return s.AllowNetwork || sandbox.ClosesPorts() || s.Unconfined || sandbox.Check() != nil
}

// startStrategy returns the user's strategy, or nil if there is none to call. A program that needs
// a sandbox and has none is not started.
func (d *daemon) startStrategy(c *config.Config) Strategy {
	if checkSandbox(c, d.sandboxErr) != nil {
		return absentStrategy{}
	}
	// The sandbox must block the port that the server really listens on, not the configured one.
	bound := *c
	bound.Report.Listen = d.server.Addr().String()
	s := NewStrategy(&bound, loop.RequestTime(c), d.log)
	if s != nil {
		d.closers.add(userStrategy, "the strategy", s.Close)
	}
	return s
}

// startTestCall makes a test call in the background if the strategy has already answered the newest
// candle. A typo in an edited script would otherwise show only at the next close.
func (d *daemon) startTestCall(ctx context.Context, s *core.State) {
	interval := d.Config.Tick.Interval
	answered := time.UnixMilli(s.Strategy.LastAnswered(interval.Milliseconds()))
	if d.Config.Strategy.Candles == nil || d.host.clock().Wall().Sub(answered) >= 2*interval {
		return
	}
	reporter := d.reporter
	ctx, cancel := context.WithCancel(ctx)
	call := &task.Group{OnPanic: task.Supervisor(ctx)}
	call.Go(func() {
		failure, failed := errors.AsType[*TestCallError](d.TryProgram(ctx))
		if !failed {
			return
		}
		for _, line := range failure.Output {
			d.log.WithName("strategy").Info("strategy stderr", "text", line)
		}
		logging.Warn(d.log, failure.Cause)
		reporter.NoteTestCall(failure.Cause)
	})
	d.closers.addStop(testCall, func() {
		cancel()
		call.Wait()
	})
}

// listenForProposals opens the strategy's inbox. It returns nil if the strategy has none.
func (d *daemon) listenForProposals() (*strategy.Inbox, error) {
	c := d.Config
	if c.Strategy.Inbox == nil {
		return nil, nil
	}
	inbox, err := d.openInbox()
	if err != nil {
		return nil, err
	}
	d.closers.add(proposalInbox, "the inbox", inbox.Close)
	inbox.AgentID = d.stateFolder.id()
	inbox.Market = c.Venue.Symbol()
	inbox.OnUnauthorized = d.server.Metrics().InboxUnauthorized
	inbox.OnSignal = d.server.NoteSignal
	link := &mcp.Local{
		Status: d.server.Status, History: d.page.History.Read, Trades: d.page.TradeList, Push: inbox.Push,
		LedgerDir: c.Paths.LedgerDir,
	}
	tools := mcp.DefaultOptions(d.version)
	tools.Find = link.Find
	inbox.MCP = mcp.NewEndpoint(tools, d.server.Metrics().MCPRefused, d.log.WithName("mcp"))
	d.server.WatchInbox(inbox.Listener())
	d.log.Info("listening for trading signals", "at", inbox.Listener().Addr().String()+d.inboxPath())
	return inbox, nil
}

func (d *daemon) openInbox() (*strategy.Inbox, error) {
	c := d.Config
	token := c.Strategy.Inbox.Token
	log := d.log.WithName("inbox")
	if d.member.Inbox != nil {
		return strategy.MountInbox(d.member.Inbox, token, c.Paths.StateDir, c.Tick.Interval, log), nil
	}
	listen := cmp.Or(c.Strategy.Inbox.Listen, defaultInboxListen)
	return strategy.NewInbox(listen, token, c.Paths.StateDir, c.Tick.Interval, log)
}

// followCandles starts fetching the strategy's candles in the background, after the last one
// that the strategy has answered. It returns nil if its bars are built from tick prices instead.
func (d *daemon) followCandles(ctx context.Context, s *core.State) proposal.Candles {
	c := &d.Config.Strategy
	if c.Candles == nil {
		return nil
	}
	answered := s.Strategy.LastAnswered(d.Config.Tick.Interval.Milliseconds())
	feed := exchange.NewFeeds(c, answered, d.log.WithName("candles"))
	feed.OnWarmUp = d.page.ShowHistory
	d.closers.startJob(ctx, candleFeed, feed.Run)
	return feed
}

// portOf returns the port of a listen address, or 0 if it names none.
func portOf(address string) uint16 {
	// The port was validated with the configuration, so parsing can't fail.
	port, _ := strconv.ParseUint(address[strings.LastIndexByte(address, ':')+1:], 10, 16)
	return uint16(port)
}

// privatePaths returns what a local strategy must not read. A Secret or a key may be a link to
// another place, so each is listed.
func privatePaths(c *config.Config) []string {
	paths := []string{c.Paths.DataRoot, c.Paths.StateDir, c.Paths.LedgerDir, c.Paths.SecretsDir}
	// Other agents in the manifest's folder may use the default folders, even if this one does not.
	paths = append(paths, filepath.Join(c.Strategy.Dir, "data"), filepath.Join(c.Strategy.Dir, "secrets"))
	for _, name := range []string{credential.EnvWebIdentityToken, credential.EnvPodIdentityToken} {
		if token := os.Getenv(name); token != "" {
			paths = append(paths, filepath.Dir(token), token) // The folder will hold its successors.
		}
	}
	for _, pattern := range []string{"*", "*/*"} {
		// Glob fails only for a malformed pattern.
		names, _ := fs.Glob(os.DirFS(c.Paths.SecretsDir), pattern)
		for _, name := range names {
			paths = append(paths, filepath.Join(c.Paths.SecretsDir, name))
		}
	}
	return paths
}

// checkSandbox returns an error if a Live agent's strategy program would run without a sandbox, and
// the user has not allowed that. sandboxErr is the result of sandbox.Check.
func checkSandbox(c *config.Config, sandboxErr error) error {
	if sandboxErr == nil || c.Mode == config.ModePaper || len(c.Strategy.Exec) == 0 || c.Strategy.Unconfined {
		return nil
	}
	return fmt.Errorf("the strategy's program cannot be confined, so it could read the keys: %w; "+
		"use a system with Landlock, or run the strategy as a service of another user and set spec.strategy.http",
		sandboxErr)
}

// absentStrategy replaces a strategy program that cannot be sandboxed. It never proposes anything.
type absentStrategy struct{}

func (absentStrategy) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Missing: "the program was not started, because it cannot be confined"}
}
func (absentStrategy) WantsHistory() bool { return false }
func (absentStrategy) Close() error       { return nil }
