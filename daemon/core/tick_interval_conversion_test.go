package core_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestNewIntervalKeepsTheAgeInTime(t *testing.T) {
	const (
		minute = 60_000
		hour   = 60 * minute
		day    = 24 * hour
		monday = 20_000 * day
	)
	// NextAge is the age at the next regular tick, and Start the time since Monday at which its interval began.
	type result struct {
		NextAge uint64
		Start   int64
	}
	for name, c := range map[string]struct {
		from, to, lastTick int64
		age                uint64
		candles            bool
		want               result
	}{
		"the same":              {hour, hour, 5 * hour, 3, false, result{4, 5 * hour}},
		"shorter":               {minute, 15_000, hour, 10, false, result{41, hour}},
		"longer":                {minute, hour, 5 * hour, 70, false, result{2, 5*hour - 10*minute}},
		"longer than the age":   {minute, hour, 5 * hour, 10, false, result{1, 5*hour - 10*minute}},
		"shorter candles":       {day, hour, 2000, 2, true, result{49, 0}},
		"longer candles":        {hour, day, 6*hour + 2000, 31, true, result{2, 0}},
		"bought at a close":     {hour, day, 6*hour + 2000, 6, true, result{1, 0}},
		"bought since the last": {hour, day, 6*hour + 2000, 5, true, result{0, 0}},
	} {
		s := core.State{Tick: 100, IntervalMS: c.from, RegularMS: monday + c.lastTick}
		s.Position = core.Position{Qty: one, EntryTick: 98 - c.age, ExtraTicks: 2}
		if c.candles {
			s.Strategy.CandleLengthMS = c.from
		}
		s = core.ApplyBoot(s, &core.Boot{IntervalMS: c.to, OnCloses: c.candles})
		s.Tick++
		if diff := cmp.Diff(c.want, result{s.Age(), s.RegularMS - monday}); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}

func TestNewIntervalKeepsTheRestOfTheCooldown(t *testing.T) {
	for _, c := range []struct {
		from, to   time.Duration
		left, want uint64
	}{
		{time.Hour, time.Hour, 3, 3},
		{time.Hour, time.Minute, 1, 60},
		{time.Hour, time.Minute, 0, 0},
		{time.Minute, time.Hour, 60, 1},
		{time.Minute, time.Hour, 61, 2},
	} {
		s := core.State{IntervalMS: c.from.Milliseconds(), CooldownRest: c.left + 1}
		s.Cooldown.Left = c.left
		s = core.ApplyBoot(s, &core.Boot{IntervalMS: c.to.Milliseconds()})
		if got := s.CooldownLeft(); got != c.want {
			t.Errorf("%+v: got %d ticks", c, got)
		}
	}
}

func TestCooldownKeepsItsEndThroughAnEditAndItsReversal(t *testing.T) {
	const sold = 1_700_000_000_000
	s := core.State{IntervalMS: 60_000, RegularMS: sold, CooldownRest: 6}
	s.Journal.MS = sold + 10_000
	s = core.ApplyBoot(s, &core.Boot{IntervalMS: 86_400_000})
	if next := s.RegularMS + s.IntervalMS - sold; s.CooldownLeft() != 1 || next != 300_000 {
		t.Errorf("want one daily tick, 300000 ms after the sale, got %d after %d ms", s.CooldownLeft(), next)
	}
	s = core.ApplyBoot(s, &core.Boot{IntervalMS: 60_000})
	if s.CooldownLeft() != 5 || s.RegularMS != sold {
		t.Errorf("want 5 ticks from the sale, got %d from %d ms later", s.CooldownLeft(), s.RegularMS-sold)
	}
}
