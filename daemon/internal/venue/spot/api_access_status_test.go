package spot

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestAccessAfterARefusedCancel(t *testing.T) {
	refused := venue.Access{Refusal: "denied"}
	for name, c := range map[string]struct {
		after   time.Duration
		request string
		result  *Error
		want    venue.Access
	}{
		"a cancel succeeds":       {time.Second, "cancel", nil, venue.Access{}},
		"a cancel finds no order": {time.Second, "cancel", &Error{Kind: Gone}, venue.Access{}},
		"a query succeeds":        {59 * time.Second, "query", nil, refused},
		"a late query succeeds":   {61 * time.Second, "query", nil, venue.Access{}},
		"a late sell lacks coins": {61 * time.Second, "sell", &Error{Kind: NoFunds}, venue.Access{}},
		"the key is locked out": {
			time.Hour, "cancel", &Error{Kind: TryLater, Text: "lockout"},
			venue.Access{Refusal: "denied", Outage: "lockout"},
		},
	} {
		var log AccessLog
		start := time.Unix(1.8e9, 0)
		log.NotePrivate(start, "cancel", &Error{Text: "timeout"})
		log.NotePrivate(start, "cancel", &Error{Kind: Rejected, Text: "denied"})
		log.NotePrivate(start.Add(c.after), c.request, c.result)
		if diff := cmp.Diff(c.want, log.accessAt(start.Add(c.after))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestAccessWhileOnlyQueriesAreServed(t *testing.T) {
	for name, c := range map[string]struct {
		request string
		kind    Kind
		after   time.Duration
		want    venue.Access
	}{
		"until the next test sell": {"sell", Unknown, 35 * time.Second, venue.Access{Outage: "why"}},
		"a single failure":         {"sell", Unknown, 39 * time.Second, venue.Access{}},
		"a rejected sell":          {"sell", Rejected, time.Second, venue.Access{Refusal: "why"}},
		"a rejected buy":           {BuyOrStop, Rejected, time.Second, venue.Access{}},
	} {
		var log AccessLog
		start := time.Unix(1.8e9, 0)
		log.NotePrivate(start, c.request, &Error{Kind: c.kind, Text: "why"})
		log.NotePrivate(start, "query", nil)
		if diff := cmp.Diff(c.want, log.accessAt(start.Add(c.after))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestSharedResponseEndsOnlyAnEarlierFault(t *testing.T) {
	failed := time.Unix(1_800_000_000, 0)
	for after, want := range map[time.Duration]string{-time.Second: "denied", time.Second: ""} {
		var log AccessLog
		log.NotePrivate(failed, "balances", &Error{Kind: Rejected, Text: "denied"})
		log.NoteShared(failed.Add(after), "balances")
		if got := log.accessAt(failed.Add(time.Hour)).Refusal; got != want {
			t.Errorf("a response from %v after the fault: want the refusal %q, got %q", after, want, got)
		}
	}
}

func TestOutageEndsNoOtherFault(t *testing.T) {
	type request struct {
		second int64
		kind   string
		result *Error
	}
	denied := &Error{Kind: Rejected, Text: "denied"}
	down := &Error{Text: "down"}
	unlisted := &Error{Kind: Rejected, Text: "unlisted", Unlisted: true}
	refusedThenDown := []request{{0, "sell", denied}, {1, "query", nil}, {10, "query", down}, {200, "query", nil}}
	onlySellsFail := []request{
		{0, "sell", down}, {1, "query", nil}, {30, "sell", down}, {40, "query", down}, {50, "query", nil},
	}
	for name, c := range map[string]struct {
		requests []request
		second   int64
		want     venue.Access
	}{
		"a refusal outlasts it":      {refusedThenDown, 259, venue.Access{Refusal: "denied"}},
		"a refusal then ages":        {refusedThenDown, 261, venue.Access{}},
		"sells have failed before":   {onlySellsFail, 75, venue.Access{Outage: "down"}},
		"those sells are not resent": {onlySellsFail, 77, venue.Access{}},
		"an old refusal stays over": {
			[]request{{0, "sell", denied}, {1, "query", nil}, {61, "query", down}}, 61, venue.Access{Outage: "down"},
		},
		"an unlisted market": {
			[]request{{0, "sell", unlisted}, {30, "sell", down}}, 30, venue.Access{Outage: "unlisted", Unlisted: true},
		},
		"the market is listed again": {
			[]request{{0, "sell", unlisted}, {30, "sell", nil}, {60, "sell", down}}, 60, venue.Access{Outage: "down"},
		},
	} {
		var log AccessLog
		for _, r := range c.requests {
			log.NotePrivate(time.Unix(r.second, 0), r.kind, r.result)
		}
		if diff := cmp.Diff(c.want, log.accessAt(time.Unix(c.second, 0))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}
