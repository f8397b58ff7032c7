package simulation

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const sellsForACause = "sells only for a cause"

// cause is a reason to sell, as the world sees it. docs/trading/stops.md and docs/reference/codes.md list
// them. A restart, a wrong source or a short outage is none. While a stop rests, no outage is.
type cause string

const (
	stopReached   cause = "stop"
	targetReached cause = "target"
	strategyFlat  cause = "strategy"
	commanded     cause = "command"
	outsidePolicy cause = "policy"
	stalePrices   cause = "stale prices"
	ledgerFailed  cause = "failed ledger"
	orderRejected cause = "rejected order"
	orderUnknown  cause = "unknown order"
	// builtInSignal is always in force with the trait signal, because the world can't see that signal.
	builtInSignal cause = "not judged"
)

const (
	// reactionTime is how long a sell may follow the end of its cause: a stop check, and the 5 s that
	// an exchange stop has to fill.
	reactionTime = checkInterval + 5*time.Second
	// ambiguousAfter is how long an order's status may be unknown: its life of 5 s, and maxAge.
	ambiguousAfter = 15 * time.Second
)

// saleEvidence is what the world knows of the reasons to sell the current position. A buy clears it.
type saleEvidence struct {
	// cause is the latest one, and allows a sell until expires.
	cause   cause
	expires time.Time
	// begun is set once an exit is decided. It is then retried until the position is gone.
	begun bool
	// high is the highest price since the buy.
	high fixed.Value
	// stopBps is the stop of the last manifest since the buy that had one, or 0.
	stopBps int64
}

// allowSale notes that a cause is in force, and that the daemon may take until d from now to sell.
func (w *world) allowSale(c cause, d time.Duration) {
	w.sale.cause = c
	w.sale.extend(time.Now().Add(d))
}

func (s *saleEvidence) extend(to time.Time) {
	if to.After(s.expires) {
		s.expires = to
	}
}

// noteCauses notes the causes that are in force. A fault is no cause, but it may hold up the exit of
// one that has not expired.
func (w *world) noteCauses(b books) {
	now := time.Now()
	s := &w.sale
	if now.Before(s.expires) {
		s.extend(w.hindered.Add(exitTime))
		s.extend(w.until[dead].Add(exitTime))
		if s.cause == commanded || s.cause == outsidePolicy { // the daemon can't see that these have ended
			s.extend(w.until[noAPI].Add(exitTime))
		}
	}
	if !w.unsettled {
		w.settled = now
	}
	blind := w.during(noQuorum) || time.Duration(w.clockError.Load()).Abs() > 3*time.Second
	if blind {
		w.quorumLost = now
	} else if w.process != nil && now.Sub(w.quorumLost) > checkInterval {
		w.quorumSeen = now
	}
	s.high = max(s.high, w.price)
	if p := w.process; p != nil {
		stops := &p.config.Params.Risk.Stops
		s.stopBps = cmp.Or(stops.LossBps, stops.TrailingBps, s.stopBps)
	}
	held := b.coins-w.dust > 0 && len(b.orders) > 0
	nextTick := w.interval + reactionTime
	switch {
	case w.has("signal"):
		w.allowSale(builtInSignal, reactionTime)
	case held && w.stopIsReached(b):
		w.allowSale(stopReached, reactionTime)
	case held && w.target > 0 && scale(w.price, 10) >= w.target:
		w.allowSale(targetReached, reactionTime)
	case w.mustFlatten():
		w.allowSale(commanded, reactionTime)
	case w.cluster.allocation != fullAllocation:
		w.allowSale(outsidePolicy, reactionTime)
	case w.during(diskBroken):
		w.allowSale(ledgerFailed, reactionTime)
	case blind && now.Sub(w.quorumSeen) > maxAgeHeld-checkInterval && !w.stopRests(b):
		w.allowSale(stalePrices, reactionTime)
	case now.Sub(w.settled) >= ambiguousAfter:
		w.allowSale(orderUnknown, nextTick)
	}
}

// stopRests reports whether the exchange has a stop that the manifest wants, and has confirmed it.
func (w *world) stopRests(b books) bool {
	wanted := w.process == nil || w.process.config.Params.StopStepBps > 0
	open := b.open()
	return wanted && !w.unsettled && len(open) == 1 && open[0].stop
}

// stopIsReached reports whether the market or the exchange's quote is at a stop, or a wick has sold
// a part of the position.
func (w *world) stopIsReached(b books) bool {
	if last := b.orders[len(b.orders)-1]; last.stop && last.total.Qty > 0 {
		return true
	}
	stop := w.strategyStop
	if w.sale.stopBps > 0 {
		from := b.entry()
		if w.has("trailing") {
			from = max(from, w.sale.high)
		}
		stop = max(stop, scale(from, -w.sale.stopBps))
	}
	return min(w.price, w.shownBid()) <= scale(stop, 10+w.apart) // the sources differ by 6 bps
}

func hasAReasonToSell(w *world, s *submission) error {
	if s.side == core.Buy {
		w.sale = saleEvidence{}
	}
	if s.side != core.Sell || s.stop || w.sale.begun {
		return nil
	}
	if w.partialExitIsDue() && !time.Now().Before(w.sale.expires) { // tradesOnlyWhatIsAsked judges its size
		w.parts.sells = append(w.parts.sells, s.id)
		w.partialExits++
		return nil
	}
	w.sale.begun = true
	if time.Now().Before(w.sale.expires) {
		w.sales = append(w.sales, w.sale.cause)
		return nil
	}
	if w.sale.cause == "" {
		return expect(false, "expected no sell, found %s without a cause", s.id)
	}
	return expect(false, "expected no sell, found %s, %v after the cause %q expired",
		s.id, time.Since(w.sale.expires), w.sale.cause)
}

// TestSaleIsJudgedByItsOwnCause submits a sell that the daemon has not decided.
func TestSaleIsJudgedByItsOwnCause(t *testing.T) {
	for events, allowed := range map[string]bool{
		"restart wait=5s noquorum=20s wait=10s":      false,
		"fall=350 wait=15s hold hold":                false, // that fall was the last position's
		"halt wait=6s noquorum=2m wait=90s":          true,
		"edit=stop100 wait=20s noquorum=2m wait=90s": false, // its stop rests
		"halt wait=6s fall=350":                      true,
		"outage=90s fall=350 wait=20s rise=250":      true, // the exit is held up
		"wait=90s flatten release wait=10s":          true,
		"wait=90s flatten release wait=16s":          false,
	} {
		r := runWith(t, must(parse("binance 5s: hold wait=2s "+events)), nil, func(w *world) {
			w.judgeSubmission(&submission{id: "needless", side: core.Sell})
		})
		caught := r.failure != nil && strings.Contains(r.failure.detail, "expected no sell, found needless")
		if caught == allowed || allowed && r.failure != nil {
			t.Errorf("%s: expected allowed=%t, found %v", events, allowed, r.failure)
		}
	}
}
