package mcp

import (
	"net/http"

	"golang.org/x/time/rate"
)

// LiftRate removes an endpoint's rate limit, so that each input of a fuzzer reaches the parser.
func LiftRate(h http.Handler) {
	e := h.(*endpoint)
	e.flats.requests.SetLimit(rate.Inf)
	e.others.requests.SetLimit(rate.Inf)
}
