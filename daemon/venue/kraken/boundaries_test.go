package kraken

import "testing"

func TestEachErrorOfAResponseKeepsItsMeaningInAnyOrder(t *testing.T) {
	for text, want := range map[string]failure{
		"EQuery:Unknown asset pair":           {rejected: true, unlisted: true},
		"EAPI:Invalid nonce":                  {rejected: true, staleNonce: true, replay: true},
		"EService:Market in cancel_only mode": {rejected: true, transient: true},
		"EGeneral:Invalid arguments:deadline": {rejected: true, transient: true},
		"EAPI:Rate limit exceeded":            {rejected: true, limited: true},
		"EOrder:Unknown order":                {gone: true},
		"EOrder:Duplicate order":              {replay: true},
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
