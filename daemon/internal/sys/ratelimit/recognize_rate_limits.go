package ratelimit

import (
	"encoding/json"
	"net/http"
	"strings"
)

// KrakenThrottled is the error of Kraken that may be followed by a colon and the Unix time of its end.
const KrakenThrottled = "EService:Throttled"

// kraken holds the prefixes of Kraken's rate-limit errors.
var kraken = []string{
	"EAPI:Rate limit exceeded", "EAuth:Rate limit exceeded", "EAuth:Too many requests", "EGeneral:Temporary lockout",
	"EGeneral:Too many requests", "EOrder:Domain rate limit exceeded", "EOrder:Rate limit exceeded", KrakenThrottled,
}

// codes holds the error codes of Binance, which are numbers, and of Bitstamp, which are strings.
var codes = map[string]string{
	`-1003`:     "too much request weight was used",
	`-1015`:     "too many new orders",
	`"400.002"`: "rate limit exceeded",
	`"400.067"`: "the client's rate limit is exceeded",
	`"400.068"`: "the market's rate limit is exceeded",
}

var statuses = map[int]string{
	http.StatusTeapot:          "this IP address is banned",
	http.StatusTooManyRequests: "rate limit exceeded",
}

// Name returns the rate limit that a response reports, or "" if it reports none.
func Name(status int, body []byte) string {
	if name := statuses[status]; name != "" {
		return name
	}
	var response struct {
		Error        []string        `json:"error"`
		Code         json.RawMessage `json:"code"`
		ResponseCode json.RawMessage `json:"response_code"`
	}
	_ = json.Unmarshal(body, &response) // a member of another type is skipped, and another body names no limit
	for _, text := range response.Error {
		if name := Kraken(text); name != "" {
			return name
		}
	}
	if name := codes[string(response.Code)]; name != "" {
		return name
	}
	return codes[string(response.ResponseCode)]
}

// Kraken returns the rate limit that one of Kraken's errors reports, or "".
func Kraken(text string) string {
	text = strings.ReplaceAll(text, ": ", ":") // the exchange writes both
	for _, name := range kraken {
		if strings.HasPrefix(text, name) {
			return name
		}
	}
	return ""
}
