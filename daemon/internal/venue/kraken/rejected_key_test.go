package kraken

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const nextKey = "NEXTnextNEXTnextNEXTnext"

func (m *market) setKeyDead(dead bool) {
	m.server.Change(func(r *krakentest.Rules) {
		r.NewKey = ""
		if dead {
			r.NewKey = nextKey
		}
	})
}

// readFor asks for the balances each second, and returns the last error.
func (m *market) readFor(d time.Duration) (err string) {
	for range d / time.Second {
		err = m.venue.Account(m.t.Context()).Err
		m.clock.Advance(time.Second)
	}
	return err
}

// deadKeySeconds returns when the dead key has arrived, counted from the first time.
func (m *market) deadKeySeconds() (all []int) {
	sent := m.server.Address().InvalidKeys()
	for _, at := range sent {
		all = append(all, int(at.Sub(sent[0]).Seconds()))
	}
	return all
}

func TestDeadKeyIsSentRarely(t *testing.T) {
	m := newMarket(t, nil)
	m.setKeyDead(true)
	err := m.readFor(16 * time.Minute)
	if diff := cmp.Diff([]int{0, 1, 2, 7, 17, 37, 77, 157, 317, 617, 917}, m.deadKeySeconds()); diff != "" {
		t.Errorf("the seconds at which the key was sent (-want +got):\n%s", diff)
	}
	if access := m.venue.Access(); !strings.Contains(err, invalidKey) || !strings.Contains(access.Refusal, invalidKey) {
		t.Errorf("expected the rejection to be reported throughout, found %q and %+v", err, access)
	}
	put(t, string(m.config.KeyFile), nextKey)
	if err := m.readFor(time.Second); err != "" {
		t.Errorf("expected a new key to be sent at once, found %q", err)
	}
}

func TestExitSkipsTheKeysPauseOnce(t *testing.T) {
	for name, c := range map[string]struct {
		earlierSells int
		want         core.Result
	}{
		"the first sell":       {0, core.Filled},
		"after a rejected one": {1, core.Rejected},
	} {
		m := newMarket(t, nil)
		m.setKeyDead(true)
		m.readFor(3 * time.Minute)
		for range c.earlierSells {
			m.do(m.order(core.Sell, "0.01", "1990"))
		}
		m.setKeyDead(false)
		m.expect(name+", a buy", m.do(m.order(core.Buy, "0.01", "2005")), core.Rejected)
		if got := m.do(m.order(core.Sell, "0.01", "1990")); got.Result != c.want {
			t.Errorf("%s: expected %s, found %+v", name, c.want, got)
		}
	}
}

func TestOutageKeepsTheKeysFirstPauseShort(t *testing.T) {
	for text, want := range map[string]bool{"EService:Unavailable": false, lockout: true} {
		m := newMarket(t, nil)
		m.setKeyDead(true)
		m.readFor(freeRejections * time.Second)
		m.setKeyDead(false)
		m.server.Fail(krakentest.Fault{Method: "BalanceEx", Times: -1, Errors: []string{text}})
		m.readFor(3 * time.Minute)
		m.server.Heal()
		if waits := m.readFor(15*time.Second) != ""; waits != want {
			t.Errorf("after %s: expected a long pause to be %t, found the opposite", text, want)
		}
	}
}

func TestKeysPauseOutlastsARestart(t *testing.T) {
	m := newMarket(t, nil)
	path := filepath.Join(t.TempDir(), "rejected")
	run := func(d time.Duration) {
		m.restart()
		m.venue.KeepRejections(path)
		m.readFor(d)
		if writing := m.venue.driver.client.rejected.writing; writing != nil {
			<-writing.Done()
		}
	}
	m.setKeyDead(true)
	for range 20 {
		run(4 * time.Second)
	}
	if diff := cmp.Diff([]int{0, 1, 2, 7, 17, 37, 77}, m.deadKeySeconds()); diff != "" {
		t.Errorf("the seconds at which the key was sent (-want +got):\n%s", diff)
	}
	if text, err := os.ReadFile(path); err != nil || strings.Contains(string(text), testKey) {
		t.Errorf("expected a file without the key, found %q and %v", text, err)
	}
	m.setKeyDead(false)
	run(time.Minute)
	if _, err := os.Stat(path); err == nil {
		t.Error("expected no file once the key works, found one")
	}
}

func TestMarketsOfOneKeyShareItsPause(t *testing.T) {
	m := newMarket(t, nil)
	m.setKeyDead(true)
	key := NewKey()
	for range MarketsPerKey {
		m.restart()
		m.venue.Share(key)
		m.venue.Account(t.Context())
	}
	if sent := m.deadKeySeconds(); len(sent) != freeRejections {
		t.Errorf("expected %d requests, found them at the seconds %v", freeRejections, sent)
	}
}

func TestLockoutByAnotherAccountNamesItsCause(t *testing.T) {
	address := &krakentest.Address{}
	careless := newMarket(t, func(o *krakentest.Options) { o.Address = address })
	careless.setKeyDead(true)
	for range 15 {
		careless.restart()
		careless.venue.Account(t.Context())
	}
	m := newMarket(t, func(o *krakentest.Options) { o.Address = address })
	if err := m.readFor(time.Second); !strings.Contains(err, "Temporary lockout (a client at this IP address") {
		t.Errorf("expected a lockout with its cause, found %q", err)
	}
}
