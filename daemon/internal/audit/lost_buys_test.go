package audit_test

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

func TestAdoptedBuyMustBeOneThatWasLost(t *testing.T) {
	record := func(kind ledger.Kind, line string) *ledger.Record {
		return &ledger.Record{Kind: kind, Line: []byte(line)}
	}
	const buy = `{"id":"A","side":"buy","qty":"4","limit":"100","best":"90"}`
	opening := record(ledger.KindCommand, `{"opening":{"open":`+buy+`}}`)
	lost := record(ledger.KindOutcome,
		`{"id":"A","side":"buy","result":"cancelled","lost":true,"books":{"lost_buys":[`+buy+`]}}`)
	adopt := record(ledger.KindCommand, `{"adopt":`+buy+`,"books":{"exit":"LateBuy"}}`)
	fill := record(ledger.KindOutcome, `{"id":"A","side":"buy","result":"filled","fills":[{"qty":"4","px":"100"}],`+
		`"books":{"cash":"-400","position":{"qty":"4","cost":"400","entry":"100"}}}`)
	records := []*ledger.Record{opening, lost, adopt, fill}
	if _, err := run(records); err != nil {
		t.Fatal(err)
	}
	const unknown = "adopt: expected a buy that has ended as lost"
	for _, c := range []struct{ name, pattern, replacement, want string }{
		{"it has another ID", `("adopt":\{"id":)"A"`, `$1"B"`, unknown},
		{"it is larger", `("adopt":.*"qty":)"4"`, `$1"5"`, unknown},
		{"it has a wider price band", `("adopt":.*"best":)"90"`, `$1"1"`, unknown},
		{"it was only cancelled", `,"lost":true.*`, `}`, unknown},
		{"the books have forgotten it", `"lost_buys":\[.*\]`, ``, unknown},
		{"only the books call it lost", `"lost":true,`, ``, "books.lost_buys"},
		{"the books give it other terms", `("lost_buys":.*"qty":)"4"`, `$1"5"`, "books.lost_buys"},
		{"the books list it twice", `"lost_buys":\[(.*)\]`, `"lost_buys":[$1,$1]`, "books.lost_buys"},
		{"the books keep it", `"exit":"LateBuy"`, `"lost_buys":[` + buy + `]`, "books.lost_buys"},
		{"it has not ended", `"cancelled"`, `"pending"`, "lost: expected it only for a buy that has ended"},
		{"it has filled", `"result":"filled"`, `"result":"filled","lost":true`, "lost: expected it only"},
	} {
		t.Run(c.name, func(t *testing.T) { expectFailure(t, edited(t, records, c.pattern, c.replacement), c.want) })
	}
	expectFailure(t, append(slices.Clip(records), adopt), unknown)
}
