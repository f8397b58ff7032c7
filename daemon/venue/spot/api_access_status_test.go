package spot

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/venue"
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
