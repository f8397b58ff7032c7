package oracle

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// waitFor returns a Wait that ends a poll after d, and stores its last Progress in seen.
func waitFor(d time.Duration, seen *Progress) Wait {
	return Wait{Continue: func(p Progress) bool {
		*seen = p
		return p.Elapsed < d
	}}
}

func TestPollerTellsASlowSourceFromAHungOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPoller([]Source{
			fake{name: "quick", quote: Quote{Price: 1}},
			fake{name: "slow", delay: 3 * time.Second, quote: Quote{Price: 2}},
			fake{name: "hung", delay: time.Hour},
		}, 5*time.Second)
		defer p.Stop()
		var seen Progress
		p.Poll(t.Context(), 0, waitFor(time.Second, &seen))
		time.Sleep(10 * time.Second)
		got := p.Poll(t.Context(), 0, waitFor(time.Second, &seen))
		// The slow source's first price has arrived between the polls.
		want := []Quote{
			{Source: "quick", Price: 1}, {Source: "slow", Err: "deadline"}, {Source: "hung", Err: "deadline"},
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("quotes (-want +got):\n%s", diff)
		}
		late := []LateSource{{Name: "slow", Took: 3 * time.Second}, {Name: "hung", Failed: true}}
		if diff := cmp.Diff(late, seen.Late); diff != "" {
			t.Errorf("late sources (-want +got):\n%s", diff)
		}
	})
}

func TestPollerTakesAnEarlierRequestsPriceButNotItsFailure(t *testing.T) {
	for _, c := range []struct {
		response Quote
		want     time.Duration
	}{{Quote{Price: 2}, 2 * time.Second}, {Quote{Err: "status"}, 3 * time.Second}} {
		synctest.Test(t, func(t *testing.T) {
			p := NewPoller([]Source{fake{delay: 3 * time.Second, quote: c.response}}, 5*time.Second)
			defer p.Stop()
			p.Poll(t.Context(), 0, waitFor(time.Second, new(Progress)))
			begun := time.Now()
			got := p.Poll(t.Context(), 0, waitFor(time.Minute, new(Progress)))
			if took := time.Since(begun); got[0] != c.response || took != c.want {
				t.Errorf("want %+v after %v, got %+v after %v", c.response, c.want, got[0], took)
			}
		})
	}
}

// rising quotes the time at which it is asked, plus one.
type rising struct{ fake }

func (rising) Poll(_ context.Context, _ uint64, nowMS int64) Quote {
	return Quote{Price: fixed.Value(nowMS + 1)}
}

func TestPollerReturnsRepeatedQuotesOnlyIfTheyEndTheWait(t *testing.T) {
	for patience, want := range map[time.Duration]fixed.Value{3 * time.Second: 2001, time.Minute: 1} {
		synctest.Test(t, func(t *testing.T) {
			p := NewPoller([]Source{rising{}, fake{delay: 5 * time.Second}}, time.Minute)
			defer p.Stop()
			wait := waitFor(patience, new(Progress))
			wait.Repeat = 2 * time.Second
			if got := p.Poll(t.Context(), 0, wait)[0].Price; got != want {
				t.Errorf("with a patience of %v: want the price %d, got %d", patience, want, got)
			}
		})
	}
}
