package audit

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestCorrectionMustFitAnEstimate(t *testing.T) {
	const (
		snapshot = `{"cash": "594", "position": {"qty": "4", "cost": "406", "entry": "101", "entry_tick": 7},
			"resolved": [{"id": "a", "estimated": true, "entry_tick": 7, "action": {"side": "buy", "best": "90"},
			"booked": {"qty": "4", "notional": "404", "fee": "2"}}]}`
		honest = `{"id": "a", "side": "buy", "estimate": {"notional": "404", "fee": "2"},
			"reported": {"qty": "4", "px": "100", "fee": "1"}}`
	)
	for _, c := range []struct{ old, forged, want string }{
		{"", "", ""},
		{`"a"`, `"b"`, "correction: "},
		{`"buy"`, `"sell"`, "correction: "},
		{`"404"`, `"500"`, "correction.estimate: "},
		{`"4"`, `"3"`, "correction.reported: "},
		{`"1"`, `"-50"`, "correction.reported: "},
		{`"100"`, `"89.9"`, "correction.reported.px: "},
	} {
		var b books
		var found correction
		for text, into := range map[string]any{snapshot: &b, strings.Replace(honest, c.old, c.forged, 1): &found} {
			if err := json.Unmarshal([]byte(text), into); err != nil {
				t.Fatal(err)
			}
		}
		var a Auditor
		rec := new(ledger.Record)
		a.adopt(rec, &b)
		err := a.correctEstimate(rec, &found)
		if c.want != "" {
			if err == nil || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("%s for %s: want an error about %q, got %v", c.forged, c.old, c.want, err)
			}
			continue
		}
		got := a.own.Cash.String() + " " + a.own.Position.Cost.String() + " " + a.own.Position.Entry.String()
		if want := "599 401 100"; err != nil || got != want {
			t.Errorf("want the cash, the cost and the entry price %s, got %s and %v", want, got, err)
		}
		if a.correctEstimate(rec, &found) == nil {
			t.Error("want an error for a second correction, got none")
		}
	}
}
