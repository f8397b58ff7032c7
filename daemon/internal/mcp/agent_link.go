package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain/status"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// An agent is stale once its last tick is older than two intervals plus staleMargin.
const staleMargin = 30 * time.Second

// Link is how the tools reach an agent. It is a *Local or a *Remote. Its errors are shown to a model.
type Link interface {
	status(ctx context.Context) (*report.Status, error)
	history(ctx context.Context, q history.Query) (*history.Response, error)
	trades(ctx context.Context) (*trades.List, error)
	// ledgerDir returns the folder of the agent's ledger, which the tools only read.
	ledgerDir() string
	// send gives the inbox a proposal. code is 202, 503 or a key of refusals.
	send(ctx context.Context, body []byte) (code int, r strategy.Reply, err error)
	// editWaits reports whether the manifest is known to have changed since the agent started.
	editWaits() bool
}

// Options configure the tools.
type Options struct {
	// Find returns the link to an agent before each call of a tool, so that the server may start
	// before the agent. Its error is the tool's result. market is one of Markets, or "" without them.
	Find func(market string) (Link, error)
	// Markets names the agents of a server for a portfolio. It is nil for a single agent.
	Markets []string
	// Others, if set, returns the results of the portfolio's ledgers that are not in Markets, such as
	// those of removed agents.
	Others func() []report.Other
	// Wait is how long propose waits for the tick that decides a proposal.
	Wait time.Duration
	// ExchangePause is the least time between two fetches of candles. ExchangeURL, if set, replaces
	// the address of every exchange.
	ExchangePause time.Duration
	ExchangeURL   string
	// Version is the program's version.
	Version string
}

// DefaultOptions returns the waiting times of taud. MCP clients commonly time out after 60 s.
func DefaultOptions(version string) Options {
	return Options{Wait: 20 * time.Second, ExchangePause: 2 * time.Second, Version: version}
}

// agent has the tools as its methods. Link is nil until the agent is located.
type agent struct {
	Options
	Link
	// market is the argument of Find that gave the Link.
	market    string
	exchanges *exchangeLimit
	queued    *receipts
}

// located returns a copy of a that is linked to the agent of a market.
func (a *agent) located(market string) (*agent, error) {
	link, err := a.Find(market)
	if err != nil {
		return nil, err
	}
	return &agent{Options: a.Options, Link: link, market: market, exchanges: a.exchanges, queued: a.queued}, nil
}

// The queries for all ticks, and for the last one.
var (
	allTicks = history.Query{Last: history.MaxTicks}
	lastTick = history.Query{Last: 1}
)

// current returns the status and the selected ticks, at least one. It fails unless the agent is
// ticking, so that old data is never taken for the present. If the agent is not ready, its status comes
// with the error.
func (a *agent) current(ctx context.Context, query history.Query) (*report.Status, *history.Response, error) {
	s, err := a.status(ctx)
	if err != nil {
		return nil, nil, err
	}
	if s.NotReady.Code == status.Halted && s.Report != nil { // its message tells the owner how to trade on
		s.NotReady.Detail = s.Report.Reason
	}
	if !s.Ready() {
		return s, nil, fmt.Errorf("the agent is not trading (%s), and may still hold a position. Its state is %s. "+
			"If it is starting, try again shortly. Otherwise tell the user, because no tool can resume it",
			s.NotReady, s.State())
	}
	h, err := a.history(ctx, query)
	if err != nil {
		return nil, nil, err
	}
	age := millis(s.TickAgeMillis)
	interval := millis(h.Agent.IntervalMillis)
	switch {
	case age > 2*interval+staleMargin:
		return nil, nil, fmt.Errorf("the agent is stale. It ticks every %v, but its last tick was %v ago, "+
			"so its position is unknown. Ask the user to check its log", interval, age.Round(time.Second))
	case len(h.Ticks) == 0:
		return nil, nil, errors.New("the agent has no tick to show yet. Try again shortly")
	}
	return s, h, nil
}

func millis(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

// refusals describes the inbox's errors. Its own text is not quoted, because another server at that
// address might echo the token.
var refusals = map[int]string{
	http.StatusBadRequest:      "the inbox found it invalid",
	http.StatusUnauthorized:    "the inbox rejected the token. Do not retry, and ask the user to check its file",
	http.StatusTooManyRequests: "too many proposals are queued. Wait for the next tick",
}

var errNoInbox = errors.New("nothing was proposed, because the agent has no inbox. " +
	"Ask the user to check spec.strategy.inbox in its manifest")

// push sends a proposal to the inbox.
func (a *agent) push(ctx context.Context, p *proposeInput) (strategy.Reply, error) {
	body, _ := json.Marshal(p) // it was decoded from JSON
	code, r, err := a.send(ctx, body)
	if code == http.StatusServiceUnavailable {
		return r, errors.New("the agent has not confirmed the proposal. Retry with the same id in a minute")
	}
	if why, refused := refusals[code]; refused {
		return r, errors.New("nothing was proposed, because " + why)
	}
	return r, err
}
