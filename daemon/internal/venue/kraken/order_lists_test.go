package kraken

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

func TestOnlyAnOrderThatClosedEarlierBeginsTheHistory(t *testing.T) {
	for body, want := range map[string]bool{`{}`: false, `{"closetm":99}`: true, `{"closetm":100}`: false} {
		var x order
		if err := json.Unmarshal([]byte(body), &x); err != nil {
			t.Fatal(err)
		}
		l := listing{selection: selection{history: true}, from: 100_000}
		if err := l.add(&pair{}, map[string]order{"a": x}, spot.Open); err != nil || l.inHistory != want {
			t.Errorf("%s: want %t, got %t and %v", body, want, l.inHistory, err)
		}
	}
}

func TestListOfTooManyOpenOrdersIsNoOutage(t *testing.T) {
	for tooManyOpen, want := range map[bool]int{false: 2, true: 0} {
		k := Key{failures: 1}
		k.noteRead(time.Time{}, &failure{sent: true, tooLarge: true, tooManyOpen: tooManyOpen})
		if k.failures != want {
			t.Errorf("tooManyOpen %t: want %d failures, got %d", tooManyOpen, want, k.failures)
		}
	}
}
