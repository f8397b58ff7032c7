package report

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

// latestPrice returns the price to show at the Unix time ms. Without a position, the loop may read
// no price for a day, so the streams stand in. No decision and no record uses their price.
func (r *Reporter) latestPrice(status loop.RunStatus, ms int64) (read Price) {
	if latest := status.Price; latest.Price > 0 {
		read = Price{Value: latest.Price.String(), Time: time.UnixMilli(latest.MS).UTC()}
	}
	if r.Streams == nil || status.State.Holds() || status.SourcesUnconfirmed {
		return read
	}
	fresh, _ := guard.Freshness(status.Boot.Params.Freshness, r.Streams.Latest(ms), ms) // an overflow is no quorum
	if fresh.OK {
		r.streamed = Price{Value: fresh.Median.String(), Time: time.UnixMilli(ms).UTC()}
	}
	if r.streamed.Time.After(read.Time) {
		return r.streamed
	}
	return read
}

// outagePlan says what the rule in core/price_outage.go does with the position of s.
func outagePlan(p *core.Params, s *core.State) string {
	const kept = "the agent keeps the position meanwhile, because "
	switch outlasts := s.OutlastsOutage(p); {
	case outlasts && p.Outage.Hold == core.HoldOnPaper:
		return kept + "paper trading imitates mode Live, in which a stop order at the exchange protects it"
	case outlasts:
		return kept + "a stop order at the exchange protects it"
	case p.Outage.GraceMS == 0:
		return "the agent sells the position at once"
	}
	return "the agent sells the position once the outage has lasted " + explain.Duration(p.Outage.GraceMS)
}
