package report

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// latestPrice returns the price to show at the Unix time ms. Without a position, the loop may not tick
// for a day, so the probes and the streams stand in. No decision and no record uses their price.
func (r *Reporter) latestPrice(status loop.RunStatus, ms int64) (read Price) {
	if latest := status.Price; latest.Price > 0 {
		read = Price{Value: latest.Price.String(), Time: time.UnixMilli(latest.MS).UTC()}
	}
	if status.State.Holds() || status.SourcesUnconfirmed {
		return read
	}
	probed := status.Dependencies().Prices
	if probed.MS > max(status.Price.MS, r.standIn.Time.UnixMilli()) {
		r.noteStandIn(status.Boot, probed.Quotes, probed.MS)
	}
	if r.Streams != nil {
		r.noteStandIn(status.Boot, r.Streams.Latest(ms), ms)
	}
	if r.standIn.Time.After(read.Time) {
		return r.standIn
	}
	return read
}

// noteStandIn keeps the price of quotes that were read at the Unix time ms, if they have a quorum.
func (r *Reporter) noteStandIn(boot *core.Boot, quotes []guard.Quote, ms int64) {
	if agreed := guard.NewConsensus(&boot.Params.Freshness, quotes, ms); agreed.HasBuyQuorum() {
		r.standIn = Price{Value: agreed.Median().String(), Time: time.UnixMilli(ms).UTC()}
	}
}

// outagePlan says what the rule for an outage (see core.OutageParams) does with the position of s.
// account is that of the last tick.
func outagePlan(b *core.Boot, s *core.State, account *core.Account) string {
	const kept = "the agent keeps the position meanwhile, because "
	p := &b.Params
	onPaper := b.Mode == string(config.ModePaper)
	grace := explain.Duration(p.Outage.GraceMS)
	switch outlasts := s.OutlastsOutage(p); {
	case onPaper && s.Exit != "":
		return "the agent sells the position once it has a price, because paper trading can't sell without one"
	case s.Exit != "":
		return "the agent keeps trying to sell the position"
	case onPaper && outlasts:
		return kept + "it has a simulated stop order, which is checked against the missed prices afterwards"
	case outlasts:
		return kept + "a stop order at the exchange protects it"
	case p.Outage.GraceMS == 0 && onPaper:
		return "the agent orders a sale at once, which is filled when paper trading has a price"
	case p.Outage.GraceMS == 0:
		return "the agent sells the position at once"
	case account.Gap.NoBid:
		return kept + "paper trading can't sell without a price"
	case onPaper:
		return "the agent sells the position after " + grace +
			" with too few sources, if paper trading has a price then"
	case account.TakesNoSell():
		return kept + "the exchange can't take a sell; it sells if the outage lasts " + grace + " longer than that"
	}
	return "the agent sells the position once the outage has lasted " + grace
}
