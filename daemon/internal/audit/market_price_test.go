package audit

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestMarketIsTheBidOnlyAfterATie(t *testing.T) {
	for _, c := range []struct {
		name, prices, settings, tieMS, want string
	}{
		{"one source against the venue", "100", `{}`, "60000", "80"},
		{"too early", "100", `{}`, "59999", "100"},
		{"a pool", "100", `{"pool": true}`, "60000", "100"},
		{"two sources against the venue", "100 100", `{}`, "60000", "100"},
		{"two against the venue and another", "80 100 100", `{}`, "60000", "80"},
		{"two against the venue as a source", "80 100 100", `{"venue_is_source": true}`, "60000", "100"},
		{"two are left of a quorum of three", "100 100", `{"freshness": {"min_quorum": 3}}`, "0", "100"},
		{"one is left of it", "100", `{"freshness": {"min_quorum": 3}}`, "0", "0"},
	} {
		var s settings
		var r reading
		quotes := `{"px": "` + strings.ReplaceAll(c.prices, " ", `"}, {"px": "`) + `"}`
		for text, into := range map[string]any{
			c.settings: &s,
			`{"bid": "80", "tie_ms": ` + c.tieMS + `, "quotes": [` + quotes + `]}`: &r,
		} {
			if err := json.Unmarshal([]byte(text), into); err != nil {
				t.Fatal(err)
			}
		}
		s.Freshness.MaxAgeMS = make([]int64, 3)
		if got := s.market(r).String(); got != c.want {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}
