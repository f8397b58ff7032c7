package kraken

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestEachErrorOfAResponseKeepsItsMeaningInAnyOrder(t *testing.T) {
	for text, want := range map[string]failure{
		"EQuery:Unknown asset pair":           {rejected: true, unlisted: true},
		"EAPI:Invalid nonce":                  {rejected: true, staleNonce: true},
		"EService:Market in cancel_only mode": {rejected: true, transient: true},
		"EGeneral:Invalid arguments:deadline": {rejected: true, transient: true},
		"EAPI:Rate limit exceeded":            {rejected: true, limited: true},
		"EOrder:Unknown order":                {gone: true},
		duplicateID:                           {replay: true},
		"EService:Busy":                       {},
	} {
		want.sent = true
		for _, list := range [][]string{{text}, {text, noFunds}, {noFunds, text}} {
			got := *classify(list)
			got.text = ""
			if got != want {
				t.Errorf("%q: want %#v, got %#v", list, want, got)
			}
		}
	}
}

func TestErrorWithAResultIsNeitherARejectionNorUndocumented(t *testing.T) {
	for body, want := range map[string][2]bool{
		`{"error":["EAPI:Bad request"],"result":{}}`:      {true, false},
		`{"error":["EAPI:Bad request"],"result":{"a":1}}`: {false, false},
		`{"error":["ENew:x"],"result":{}}`:                {false, true},
		`{"error":["ENew:x"],"result":{"a":1}}`:           {false, false},
	} {
		if f := decode([]byte(body), new(any)); [2]bool{f.rejected, f.undocumented} != want {
			t.Errorf("%s: want rejected and undocumented %v, got %#v", body, want, f)
		}
	}
}

func TestBoundsOfTheExchangesTime(t *testing.T) {
	for seconds, want := range map[int64]bool{0: false, 1: true, 8589934592: true, 8589934593: false} {
		m := newMarket(t, nil)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"error":[],"result":{"unixtime":%d}}`, seconds)
		}))
		t.Cleanup(server.Close)
		m.config.URL = server.URL
		m.restart()
		if err := m.venue.driver.readClock(m.ctx()); (err == nil) != want {
			t.Errorf("%d: want accepted %t, got %v", seconds, want, err)
		}
	}
}
