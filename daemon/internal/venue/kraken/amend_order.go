package kraken

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// nothingToAmend is the exchange's error for an amend that would change nothing, as the copy of one does.
const nothingToAmend = "EOrder:No amendable parameters"

// Change implements spot.Driver. An amend can't change an order's type, so a stop sells by a trigger that is a
// fifth above its limit, and so above the market.
func (d *driver) Change(ctx context.Context, t, present spot.Terms) (*spot.OrderReport, *spot.Error) {
	trigger := t.Trigger
	if trigger == 0 {
		trigger = max(t.Limit+t.Limit/5, present.Trigger)
		trigger -= trigger % d.pair.tick
		d.accountAt = time.Time{}
	}
	d.open = openList{}
	form := url.Values{
		"cl_ord_id":     {t.ID},
		"order_qty":     {t.Qty.String()}, // The owner may have raised it.
		"limit_price":   {t.Limit.String()},
		"trigger_price": {trigger.String()},
		"deadline":      {formatDeadline(t.Deadline)},
	}
	err := d.amend(ctx, form)
	// A stop that has triggered may take no new trigger. A lower limit can't harm one that has not.
	rejected := err != nil && (err.Kind.Lasting() || err.Kind == spot.Undocumented)
	if rejected && t.Trigger == 0 && t.Limit < present.Limit {
		form.Del("trigger_price")
		err = d.amend(ctx, form)
	}
	if err != nil {
		return nil, err
	}
	return &spot.OrderReport{State: spot.Accepted}, nil
}

// amend sends one AmendOrder.
func (d *driver) amend(ctx context.Context, form url.Values) *spot.Error {
	f := d.paused(d.client.private(ctx, afterOrder, "AmendOrder", form, new(struct{})))
	switch {
	case f == nil, strings.HasPrefix(f.text, nothingToAmend):
		return nil
	case f.invalidKey && f.rejected: // The change itself was not judged, and a swap would fare no better.
		return &spot.Error{Kind: spot.Unsent, Text: f.text}
	case f.status == http.StatusNotFound: // A gateway lacks the endpoint.
		return &spot.Error{Kind: spot.Rejected, Text: f.text}
	}
	return f.translate()
}
