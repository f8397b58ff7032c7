package binancetest

import (
	"net/http"
	"net/url"
	"slices"
)

const changeOrder = "POST /api/v3/order/cancelReplace"

// ReplaceBehaviours are the values of State.Replaces.
var ReplaceBehaviours = []string{"", "none", "newid", "keepid", "oldest"}

// replaceError is a cancelReplace that has failed in part or as a whole.
type replaceError struct {
	status int
	body   object
}

// cancelReplace has the mode STOP_ON_FAILURE and the restriction ONLY_NEW. As documented, it checks the filters
// before the cancel, and is not transactional.
func (s *State) cancelReplace(p url.Values) any {
	if _, failed := s.parse(p); failed != nil {
		return failed
	}
	modelled := p.Get("cancelReplaceMode") == "STOP_ON_FAILURE" && p.Get("cancelRestrictions") == "ONLY_NEW"
	if s.Replaces == "none" || !modelled {
		return apiError{-2010, "Order cancel-replace is not supported for this symbol."}
	}
	cancelled := s.cancelUnfilled(p.Get("cancelOrigClientOrderId"), p.Get("cancelNewClientOrderId"))
	data := object{"cancelResult": "SUCCESS", "cancelResponse": cancelled, "newOrderResult": "SUCCESS"}
	if _, failed := cancelled.(apiError); failed {
		data["cancelResult"] = "FAILURE"
		data["newOrderResult"] = "NOT_ATTEMPTED"
		data["newOrderResponse"] = nil
		body := object{"code": -2022, "msg": "Order cancel-replace failed.", "data": data}
		return replaceError{http.StatusBadRequest, body}
	}
	data["newOrderResponse"] = apiError{-2010, "Duplicate order sent."}
	if s.Replaces != "newid" {
		data["newOrderResponse"] = s.place(p)
	}
	if _, failed := data["newOrderResponse"].(apiError); failed {
		data["newOrderResult"] = "FAILURE"
		body := object{"code": -2021, "msg": "Order cancel-replace partially failed.", "data": data}
		return replaceError{http.StatusConflict, body}
	}
	return data
}

// cancelUnfilled is the first half of a cancelReplace. renamed is the cancelled order's new client order ID.
func (s *State) cancelUnfilled(id, renamed string) any {
	partlyFilled := func(o *Order) bool { return o.Status == "PARTIALLY_FILLED" && o.ClientID == id }
	switch {
	case s.Status != "TRADING":
		return apiError{-2011, "Market is closed."}
	case slices.ContainsFunc(s.Orders, partlyFilled):
		return apiError{-2011, "Order was not canceled due to cancel restrictions."}
	case s.Replaces == "keepid":
		renamed = id
	}
	return s.cancel(url.Values{"origClientOrderId": {id}, "newClientOrderId": {renamed}})
}
