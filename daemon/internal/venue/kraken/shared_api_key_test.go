package kraken

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

func TestTurnEndsDespiteAPanicOrAHang(t *testing.T) {
	turn := func() time.Duration { return orderTurn }
	for wait, send := range map[time.Duration]func() *failure{
		0:         func() *failure { panic("a bug") },
		orderTurn: func() *failure { time.Sleep(time.Hour); return nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &client{key: NewKey()}
			faulty := task.Async(func() *failure { return c.inTurn(t.Context(), turn, send) })
			synctest.Wait()
			begun := time.Now()
			f := c.inTurn(t.Context(), turn, func() *failure { return nil })
			if f != nil || time.Since(begun) != wait {
				t.Errorf("expected a turn after %v, found %v after %v", wait, f, time.Since(begun))
			}
			<-faulty.Done()
		})
	}
}

func TestOrderKeepsItsTurnOnceARequestWasOvertaken(t *testing.T) {
	for _, c := range []struct {
		order, overtaking bool
		repeats           int
		want              time.Duration
	}{
		{order: true, want: 2 * time.Second},
		{order: true, overtaking: true, want: 12 * time.Second},
		{overtaking: true, repeats: 1, want: 2 * time.Second},
		{overtaking: true, repeats: 2, want: 12 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			slow := stoppedClient(t, NewKey(), 0)
			turn := func() time.Duration { return slow.turnFor("AddOrder", c.order, c.repeats) }
			begun := time.Now()
			hanging := task.Async(func() *failure {
				return slow.inTurn(t.Context(), turn, func() *failure { time.Sleep(time.Hour); return nil })
			})
			time.Sleep(time.Second)
			if c.overtaking {
				slow.withKey(func(k *Key) { k.overtakenAt = slow.now() })
			}
			slow.key.turn <- struct{}{}
			if got := time.Since(begun); got != c.want {
				t.Errorf("%+v: the turn lasted %v", c, got)
			}
			<-hanging.Done()
		})
	}
}

// stoppedClient returns a client whose clock stands still, with that many calls on its counter.
func stoppedClient(t *testing.T, key *Key, calls int) *client {
	t.Helper()
	dir := t.TempDir()
	put(t, dir+"/key", "public")
	put(t, dir+"/secret", "c2VjcmV0")
	put(t, dir+"/"+credential.AllowedHosts, "127.0.0.1")
	clock := venue.Clock{
		Wall: func() time.Time { return time.Unix(1_800_000_000, 0) },
		Boot: func() time.Duration { return time.Hour },
	}
	c, err := newClient("http://127.0.0.1:1", credential.File(dir+"/key"), credential.File(dir+"/secret"), clock)
	if err != nil {
		t.Fatal(err)
	}
	c.key = key
	c.counter.add(c.now(), calls)
	return c
}

func TestCallThatCannotConnectLeavesTheCounterAsItWas(t *testing.T) {
	for name, key := range map[string]*Key{"one market": nil, "a shared key": NewKey()} {
		c := stoppedClient(t, key, 5)
		if f := c.signed(t.Context(), ordinary, "BalanceEx", nil, new(balances)); f == nil || f.sent {
			t.Fatalf("%s: want a call that is not sent, got %+v", name, f)
		}
		const want = 5 * counterDecay
		if got := c.counter.left(c.now()); got != want {
			t.Errorf("%s: want a counter that reaches 0 in %v, got %v", name, want, got)
		}
	}
}

func TestSharedResponseHasAMaximumAge(t *testing.T) {
	for name, row := range map[string]struct {
		need   need
		calls  int
		maxAge time.Duration
	}{
		"an exit":                      {fresh, 0, time.Second},
		"an exit on a busy key":        {fresh, 10, time.Second},
		"a routine read":               {routine, 0, 8 * time.Second},
		"a routine read on a busy key": {routine, 10, 30 * time.Second},
		"a preflight":                  {flat, 0, 2 * time.Minute},
	} {
		c := stoppedClient(t, NewKey(), row.calls)
		c.need = row.need
		for age, want := range map[time.Duration]string{row.maxAge - 1: "cached", row.maxAge + 1: ""} {
			c.key.responses["BalanceEx"] = response{asked: c.now().Add(-age), body: []byte("cached")}
			if got := string(c.lastResponse("BalanceEx", nil)); got != want {
				t.Errorf("%s after %v: want the response %q, got %q", name, age, want, got)
			}
		}
	}
}
