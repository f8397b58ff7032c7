package preflight

import (
	"cmp"
	"context"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

const stopCheck = "exchange stop"

// stop checks the exchange stop that a buy of qty would get with the equity at its peak. The market's
// rules are applied here first, because a venue may be unable to validate it.
func (r *run) stop(ctx context.Context, v venue.Venue, account *core.Account, qty fixed.Value) {
	stop := r.stopOfBuy(account, qty)
	source := explain.StopSource(stop.Source)
	switch {
	case stop.Forbidden == reason.StopTooWide:
		problem := fmt.Sprintf("%s puts it %d bps below the price, and the exchange allows %d",
			source, r.bpsBelowPrice(stop.Trigger), account.StopBandBps)
		r.stopRefused(&stop, problem, explain.StopAdvice(stop.Source, account.StopBandBps), "")
		return
	case stop.Forbidden != "":
		advice := "raise " + r.sizeField + ", or " + explain.StopAdvice(stop.Source, 0)
		r.stopRefused(&stop, source+" puts it below the exchange's minimum order", advice, "")
		return
	case stop.Trigger == 0:
		r.add(stopCheck, Pass, "none is placed, because no price would reach a stop or the drawdown limit")
		return
	}
	var rejection venue.Fact[string]
	if validator, ok := v.(venue.StopValidator); ok {
		rejection = validator.ValidateStop(ctx, venue.Order{ID: probeID, Action: stop.Action})
	}
	text := fmt.Sprintf("a stop for %s at %s, with a limit of %s",
		r.coins(stop.Qty), r.quoted(stop.Trigger), r.quoted(stop.Limit))
	if account.StopBandBps > 0 {
		text += fmt.Sprintf("; the widest stop allowed is %d bps below the price", account.StopBandBps)
	}
	switch {
	case rejection.Err != "":
		known(r, stopCheck, rejection, "")
	case rejection.Value != "":
		problem := "the exchange would reject the stop that " + source + " sets"
		r.stopRefused(&stop, problem, "correct the cause", rejection.Value)
	case rejection.Known:
		r.add(stopCheck, Pass, "the exchange would accept %s", text)
	default:
		r.add(stopCheck, Pass, "the market's rules allow %s; the exchange can test a stop only after a buy", text)
	}
}

// stopRefused records that the venue would not accept stop. response is the venue's own text, or "". It
// comes after the advice, because a status shows only the first 200 bytes or so of a finding.
func (r *run) stopRefused(stop *core.PlannedStop, problem, advice, response string) {
	if stop.Optional {
		r.add(stopCheck, Pass, "none is placed at the buy, because %s; the loss limits cover the whole position",
			explain.WithDetail(problem, response))
		return
	}
	advice = explain.OrWithoutStop(advice, r.policy())
	r.add(stopCheck, Fail, "%s; %s", problem, explain.WithDetail(advice, response))
}

// policy returns the RiskPolicy under which the next buy would get its stop, or nil.
func (r *run) policy() *core.Policy {
	if !r.RequireExchangeStop {
		return r.State.Policy
	}
	policy := *cmp.Or(r.State.Policy, &core.Policy{})
	policy.Limits.RequireExchangeStop = true
	return &policy
}

// bpsBelowPrice returns how far level is below the price, rounded up.
func (r *run) bpsBelowPrice(level fixed.Value) int64 {
	bps, _ := fixed.MulDiv(r.price-level, fixed.BpsScale, r.price, fixed.Ceil) // a fraction cannot overflow
	return int64(bps)
}

func (r *run) stopOfBuy(account *core.Account, qty fixed.Value) core.PlannedStop {
	equity := r.afterExit(r.cash())
	flat := core.State{
		Capital:   equity,
		Cash:      equity,
		Peak:      equity,
		LastPrice: r.price,
		Policy:    r.policy(),
	}
	return r.Params.StopOfBuy(flat, account, qty, r.ask)
}
