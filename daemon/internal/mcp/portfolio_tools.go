package mcp

import (
	"context"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds get_status and get_trades for several markets.

// row is one market's part of a result.
type row[T any] struct {
	Market string `json:"market" jsonschema:"the value for the argument market of the other tools"`
	Agent  *T     `json:"agent,omitempty"`
	Error  string `json:"error,omitempty" jsonschema:"why agent is absent; the market may still hold a position"`
}

type portfolioStatus struct {
	Markets []row[agentStatus] `json:"markets"`
	Others  []report.Other     `json:"others,omitempty" jsonschema:"markets that are not traded here; the total has the PnL of those in its currency"`
	Total   status.Amounts     `json:"total" jsonschema:"the sums over the rows; a sum is unknown if one term is"`
}

type portfolioTrades struct {
	Markets []row[tradeList] `json:"markets"`
	Others  []report.Other   `json:"others,omitempty" jsonschema:"markets that are not traded here; the total has the PnL of those in its currency"`
	Total   struct {
		RealizedPnL string `json:"realizedPnl"`
	} `json:"total" jsonschema:"the sum over the rows; it is unknown if one term is"`
}

func (a *agent) getPortfolioStatus(
	ctx context.Context, r *sdk.CallToolRequest, in struct{},
) (*sdk.CallToolResult, *portfolioStatus, error) {
	a = a.selected(marketOf(r))
	out := &portfolioStatus{Markets: eachMarket(ctx, a, (*agent).getStatus, in)}
	statuses := make([]report.Status, len(out.Markets))
	for i, r := range out.Markets {
		if r.Agent != nil {
			statuses[i] = *r.Agent.from
		}
	}
	out.Total = report.Summarize(statuses).Total
	out.Others = a.addOthers(&out.Total)
	return nil, out, nil
}

func (a *agent) getPortfolioTrades(
	ctx context.Context, r *sdk.CallToolRequest, in tradesInput,
) (*sdk.CallToolResult, *portfolioTrades, error) {
	a = a.selected(marketOf(r))
	out := &portfolioTrades{Markets: eachMarket(ctx, a, (*agent).getTrades, in)}
	var total status.Amounts
	total.PnL = sum(out.Markets, func(l *tradeList) (string, string) {
		return l.RealizedPnL, l.Mode + " " + l.Quote
	})
	out.Others = a.addOthers(&total)
	out.Total.RealizedPnL = total.PnL
	return nil, out, nil
}

// selected returns a copy of the client that is limited to one market, or the client itself if
// market is "".
func (a *agent) selected(market string) *agent {
	if market == "" {
		return a
	}
	one := *a
	one.Markets = []string{market}
	one.Others = nil
	return &one
}

// addOthers adds to total the PnL of the portfolio's other ledgers, such as those of removed agents,
// and returns them.
func (a *agent) addOthers(total *status.Amounts) []report.Other {
	if a.Others == nil {
		return nil
	}
	others := a.Others()
	_, quote, _ := strings.Cut(a.Markets[0], "/")
	report.AddOthers(total, others, quote)
	return others
}

// eachMarket calls m for all markets concurrently, so that the timeouts of hung agents do not add up.
func eachMarket[In, Out any](ctx context.Context, a *agent, m method[In, Out], in In) []row[Out] {
	rows := make([]row[Out], len(a.Markets))
	var wg task.Group
	for i, market := range a.Markets {
		wg.Go(func() {
			r := &rows[i]
			r.Market = market
			at, err := a.located(market)
			if err == nil {
				_, r.Agent, err = m(at, ctx, nil, in)
			}
			if err != nil {
				r.Error = err.Error()
			}
		})
	}
	wg.Wait()
	return rows
}

// sum totals one amount over all rows. It returns unknown if any amount is unknown, or if their
// units differ.
func sum[T any](rows []row[T], term func(*T) (amount, unit string)) string {
	var total fixed.Value
	units := map[string]bool{}
	for _, r := range rows {
		if r.Agent == nil {
			return unknown
		}
		amount, unit := term(r.Agent)
		units[unit] = true
		v, err := fixed.Parse(amount)
		if err == nil {
			total, err = total.Add(v)
		}
		if err != nil || len(units) > 1 {
			return unknown
		}
	}
	return total.String()
}
