package lease

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const (
	// tradeEventGap is the time between two Events of an agent that keeps trading faster than that.
	// Its Events would otherwise bury its warnings, and a fleet of such agents would fill etcd.
	tradeEventGap = 30 * time.Second
	// tradeEventLife is how long a trade waits on the Lease for an operator that is down. Kubernetes
	// keeps an Event for as long.
	tradeEventLife = time.Hour
)

// tradeEvents holds the trades that go onto the Lease with each renewal. They are not part of the
// report, which the next daemon replaces.
type tradeEvents struct {
	epoch int64

	mu        sync.Mutex
	allowance *rate.Limiter
	listed    []v1alpha1.TradeEvent
	number    int64
	// waiting counts the trades that found no allowance, and newest is the last of them.
	waiting int
	newest  v1alpha1.TradeEvent
}

// newTradeEvents continues the list on a Lease, because the operator may not have seen the last
// trades of the daemon before.
func newTradeEvents(epoch int64, annotations map[string]string) *tradeEvents {
	return &tradeEvents{
		epoch:     epoch,
		allowance: rate.NewLimiter(rate.Every(tradeEventGap), v1alpha1.MaxTradeEvents),
		listed:    v1alpha1.TradeEventsOf(annotations),
	}
}

// NoteTrade sends a trade to the operator with the next renewal, and never waits for that. After a
// burst of v1alpha1.MaxTradeEvents, only the newest trade of each 30 seconds is sent, with the number
// of those that were left out.
func (h *Held) NoteTrade(reason, message string) {
	t := h.trades
	t.mu.Lock()
	defer t.mu.Unlock()
	t.newest = v1alpha1.TradeEvent{Epoch: t.epoch, UnixMilli: time.Now().UnixMilli(), Reason: reason, Message: message}
	t.waiting++
	if t.allowance.Allow() {
		t.listNewest()
	}
}

func (t *tradeEvents) listNewest() {
	t.number++
	t.newest.Number = t.number
	if t.waiting > 1 {
		t.newest.Message += fmt.Sprintf(" The agent trades too often for an Event each time, "+
			"so this is the last of %d orders. kubectl tau trades lists all trades.", t.waiting)
	}
	t.waiting = 0
	t.listed = append(t.listed, t.newest)
	t.listed = t.listed[max(0, len(t.listed)-v1alpha1.MaxTradeEvents):]
}

// annotate writes the trades into a Lease's annotations. The final write of a daemon includes its
// last trade, whatever the allowance.
func (t *tradeEvents) annotate(annotations map[string]string, final bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.waiting > 0 && (final || t.allowance.Allow()) {
		t.listNewest()
	}
	t.listed = slices.DeleteFunc(t.listed, func(e v1alpha1.TradeEvent) bool {
		return time.Since(time.UnixMilli(e.UnixMilli)) > tradeEventLife
	})
	if len(t.listed) == 0 {
		delete(annotations, v1alpha1.AnnotationTrades)
		return
	}
	encoded, _ := json.Marshal(t.listed) // Numbers and strings always encode.
	annotations[v1alpha1.AnnotationTrades] = string(encoded)
}
