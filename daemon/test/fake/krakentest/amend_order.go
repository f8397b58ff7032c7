package krakentest

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// AmendBehaviours are the values of Rules.Amends.
var AmendBehaviours = []string{"", "none", "below", "untriggered", "limit", "nexttrade", "firstprices", "counted"}

// amendOrder changes the quantity and the prices of an open order in place.
func (s *Server) amendOrder(form url.Values) (any, []string) {
	i := slices.IndexFunc(s.orders, func(o *Order) bool {
		return o.Status == "open" && o.ClientID == form.Get("cl_ord_id")
	})
	if i < 0 {
		return nil, []string{"EOrder:Unknown order"}
	}
	o := s.orders[i]
	read := func(name string, old fixed.Value) fixed.Value {
		v, _ := fixed.Parse(form.Get(name)) // 0 if it is absent
		return cmp.Or(v, old)
	}
	next := *o
	next.Volume = read("order_qty", o.Volume)
	next.Limit = read("limit_price", o.Limit)
	next.Trigger = read("trigger_price", o.Trigger)
	if why := s.rejectsAmend(form, o, &next); why != "" {
		return nil, []string{why}
	}
	s.remember(o)
	if s.rules.Amends == "nexttrade" && len(s.bids) > 0 {
		o.amendedAt = s.bids[0].Price
	}
	if s.rules.Amends == "firstprices" && o.firstLimit == 0 {
		o.firstLimit = o.Limit
		o.firstTrigger = o.Trigger
	}
	if len(s.bids) > 0 && next.Trigger > s.bids[0].Price && form.Has("trigger_price") {
		o.AmendedToSell = true
	}
	o.Volume = max(next.Volume, o.Executed)
	o.Limit = next.Limit
	o.Trigger = next.Trigger
	o.inBook = false
	s.match()
	return map[string]any{"amend_id": "TTEST1-AAAAA-AAAAAA"}, nil
}

// rejectsAmend returns the error for an amend that would turn o into next, or "".
func (s *Server) rejectsAmend(form url.Values, o, next *Order) string {
	deadline, err := time.Parse(time.RFC3339, form.Get("deadline"))
	lead := deadline.Sub(s.now())
	newTrigger := form.Has("trigger_price")
	reached := len(s.bids) > 0 && s.bids[0].Price <= next.Trigger
	switch how := s.rules.Amends; {
	case err != nil || lead < 2*time.Second || lead > time.Minute:
		return "EGeneral:Invalid arguments:deadline"
	case s.rules.Status != "online" || s.rules.SystemStatus != "":
		return "EService:Market in " + cmp.Or(s.rules.SystemStatus, s.rules.Status) + " mode"
	case next.Limit%s.rules.TickSize != 0 || next.Trigger%s.rules.TickSize != 0:
		return "EOrder:Tick size check failed"
	case cost(next.Volume, next.Limit) < s.options.CostMinimum:
		return "EOrder:Cost minimum not met"
	case next.Volume < s.rules.OrderMinimum:
		return "EOrder:Order minimum not met"
	case how == "none", how == "below" && reached && newTrigger, how == "untriggered" && o.Triggered,
		how == "limit" && o.Triggered && newTrigger:
		return "EGeneral:Invalid arguments"
	case *next == *o:
		return "EOrder:No amendable parameters specified"
	}
	return ""
}
