package mcp

import (
	"context"
	"encoding/json"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Local is the Link to an agent in this process. It is all that the tools can reach of that agent.
// The three sources are the dashboard's views, so a read takes no lock that a tick needs.
type Local struct {
	Status  func() report.Status
	History func(history.Query) *history.Response
	Trades  func() *trades.List
	// LedgerDir is the folder of the agent's ledger.
	LedgerDir string
	// Push is strategy.Inbox.Push.
	Push func(body []byte) (int, strategy.Reply)
}

// Find is the Options.Find of a server for this one agent.
func (l *Local) Find(string) (Link, error) { return l, nil }

func (l *Local) ledgerDir() string { return l.LedgerDir }

func (*Local) editWaits() bool { return false }

// status returns a deep copy, because the tools edit it, and the agent publishes the original.
func (l *Local) status(context.Context) (*report.Status, error) {
	text, err := json.Marshal(l.Status())
	if err != nil {
		return nil, err
	}
	s := &report.Status{}
	return s, json.Unmarshal(text, s)
}

func (l *Local) history(_ context.Context, q history.Query) (*history.Response, error) {
	return l.History(q), nil
}

func (l *Local) trades(context.Context) (*trades.List, error) { return l.Trades(), nil }

func (l *Local) send(_ context.Context, body []byte) (int, strategy.Reply, error) {
	code, r := l.Push(body)
	return code, r, nil
}
