package kraken

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// rejectNonces makes the exchange reject every nonce, while the balances are read every ten
// seconds.
func (m *market) rejectNonces(length time.Duration) {
	m.server.Fail(krakentest.Fault{Method: "BalanceEx", Errors: []string{invalidNonce}, Unexecuted: true, Times: -1})
	for ; length > 0; length -= 10 * time.Second {
		m.clock.Advance(10 * time.Second)
		m.venue.Account(m.ctx())
	}
	m.server.Heal()
	m.clock.Advance(10 * time.Second)
}

func (m *market) expectMilliseconds(t *testing.T) {
	t.Helper()
	if got := m.venue.Account(m.ctx()); got.Err != "" {
		t.Errorf("want the balances, got %+v", got)
	}
	most := m.clock.Now().Add(time.Second).UnixMilli()
	if got := m.venue.driver.client.nonces.last; got > most {
		t.Errorf("want a nonce of at most %d, got %d", most, got)
	}
}

func TestBurstOfRejectedNoncesKeepsTheScale(t *testing.T) {
	for name, c := range map[string]struct {
		accepted bool
		length   time.Duration
	}{
		"ten seconds":             {true, 10 * time.Second},
		"five minutes":            {true, 5 * time.Minute},
		"ten seconds at a start":  {false, 10 * time.Second},
		"five minutes at a start": {false, 5 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			if c.accepted {
				m.venue.Account(m.ctx())
			}
			m.rejectNonces(c.length)
			m.expectMilliseconds(t)
			if got := m.venue.Access(); got.Refusal+got.Outage != "" {
				t.Errorf("want no problem after the burst, got %+v", got)
			}
		})
	}
}

func TestGuestRaisesTheScaleOnlyIfRejectionsLast(t *testing.T) {
	for name, c := range map[string]struct {
		attempts int
		scale    int
	}{
		"overtaken twice":        {attempts: 1, scale: 0},
		"the key's scale is new": {attempts: 3, scale: 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			m.venue.BeGuest()
			m.server.Fail(krakentest.Fault{
				Method: "BalanceEx", Errors: []string{invalidNonce}, Unexecuted: true, Times: c.attempts + 1,
			})
			for range c.attempts {
				m.venue.Account(m.ctx())
				m.clock.Advance(3 * time.Second)
			}
			if got := m.venue.Account(m.ctx()); got.Err != "" {
				t.Errorf("want the balances, got %+v", got)
			}
			if got := m.venue.driver.client.nonces.scale; got != c.scale {
				t.Errorf("want the scale %d, got %d", c.scale, got)
			}
		})
	}
}

func TestSaleOutlastsAnotherProgramsHigherNonce(t *testing.T) {
	for wait, want := range map[time.Duration]core.Result{
		29 * time.Second: core.Ambiguous,
		30 * time.Second: core.Filled,
	} {
		m := newMarket(t, nil)
		m.venue.Account(m.ctx())
		m.server.UseNonce(m.clock.Now().UnixNano())
		m.do(m.order(core.Sell, "0.1", "1990"))
		if got := m.venue.Access(); !strings.Contains(got.Outage, invalidNonce) {
			t.Errorf("want the rejection in the status, got %+v", got)
		}
		m.clock.Advance(wait)
		m.venue.Account(m.ctx())
		if got := m.do(m.order(core.Sell, "0.1", "1990")); got.Result != want {
			t.Errorf("after %v: want %v, got %+v", wait, want, got)
		}
	}
}

func TestReplacedKeyBeginsWithMilliseconds(t *testing.T) {
	m := newMarket(t, nil)
	m.server.UseNonce(5e18)
	m.venue.Account(m.ctx())
	put(t, m.config.KeyFile, "ANOTHER")
	m.clock.Advance(time.Minute)
	m.venue.Account(m.ctx())
	if got, want := m.venue.driver.client.nonces.last, m.clock.Now().UnixMilli(); got != want {
		t.Errorf("want the nonce %d for the new key, got %d", want, got)
	}
	put(t, m.config.KeyFile, testKey)
	if got := m.venue.Account(m.ctx()); got.Err != "" {
		t.Errorf("want the balances at once with the first key, got %+v", got)
	}
}
