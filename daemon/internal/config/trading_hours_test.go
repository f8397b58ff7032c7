package config_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

const closedUntil = "outside trading hours, which begin "

func hoursOf(t testing.TB, fields string) *config.Hours {
	t.Helper()
	return configtest.New(t, config.Machine{}, quantity, "risk: {tradingHours: {"+fields+"}}").Hours
}

func TestTradingHoursAreThoseOfTheClockOnTheWall(t *testing.T) {
	const (
		day     = "from: '07:00', to: '22:00', timeZone: 'Europe/Berlin', "
		night   = "from: '22:00', to: '06:00', timeZone: 'America/New_York', "
		morning = "from: '02:30', to: '09:00', timeZone: 'Europe/Berlin', "
		evening = "from: '17:00', to: '00:00', timeZone: 'America/Santiago', "
	)
	for _, c := range []struct{ name, table, now, want string }{
		{"before they begin", day, "2026-12-23T05:59:59Z", closedUntil + "at 07:00"},
		{"when they begin", day, "2026-12-23T06:00:00Z", ""},
		{"until they end", day, "2026-12-23T20:59:59.999Z", ""},
		{"when they end", day, "2026-12-23T21:00:00Z", closedUntil + "at 07:00"},
		{"in summer the same hour of the wall is another one of UTC", day, "2026-07-01T05:00:00Z", ""},
		{"and so is the end", day, "2026-07-01T20:00:00Z", closedUntil + "at 07:00"},
		{"without a zone it is UTC", "from: '07:00', to: '22:00', ", "2026-07-01T06:59:00Z", closedUntil + "at 07:00"},
		{"over midnight, before it", night, "2026-12-24T03:00:00Z", ""},
		{"over midnight, after it", night, "2026-12-24T10:59:00Z", ""},
		{"over midnight, by day", night, "2026-12-24T11:00:00Z", closedUntil + "at 22:00"},
		{"until midnight", "from: '07:00', to: '00:00', ", "2026-12-24T23:59:59Z", ""},
		{"from midnight on they are over", "from: '07:00', to: '00:00', ", "2026-12-25T00:00:00Z",
			closedUntil + "at 07:00"},
		{"a whole day", "from: '00:00', to: '00:00', days: ['Thu']", "2026-12-24T23:59:59Z", ""},
		{"and no minute more", "from: '00:00', to: '00:00', days: ['Thu']", "2026-12-25T00:00:00Z",
			closedUntil + "on Thursday at 00:00"},
		{"a day that is listed", day + "days: ['Mon', 'Fri']", "2026-12-25T12:00:00Z", ""},
		{"a day that is not", day + "days: ['Mon', 'Fri']", "2026-12-26T12:00:00Z", closedUntil + "on Monday at 07:00"},
		{"the evening before a day that is", day + "days: ['Mon', 'Fri']", "2026-12-24T21:30:00Z",
			closedUntil + "at 07:00"},
		{"Friday's night lasts until Saturday morning", night + "days: ['Fri']", "2026-12-26T10:00:00Z", ""},
		{"Friday morning belongs to Thursday's night", night + "days: ['Fri']", "2026-12-25T10:00:00Z",
			closedUntil + "at 22:00"},
		{"the only day of the week, just over", day + "days: ['Wed']", "2026-12-23T21:00:00Z",
			closedUntil + "on Wednesday at 07:00"},
		{"the hour that is skipped in spring", morning, "2026-03-29T01:45:00Z", ""},
		{"a skipped begin is at the end of the gap", morning, "2026-03-29T01:00:00Z", ""},
		{"and not before it", morning, "2026-03-29T00:59:59Z", closedUntil + "at 03:00"},
		{"a skipped midnight ends the hours no sooner", evening, "2028-09-03T03:59:59Z", ""},
		{"and no later", evening, "2028-09-03T04:00:00Z", closedUntil + "at 17:00"},
		{"the hour that comes twice in autumn: before", morning, "2026-10-25T00:15:00Z", closedUntil + "at 02:30"},
		{"the hour that comes twice in autumn: after", morning, "2026-10-25T01:45:00Z", ""},
		{"a night with a clock that is set forward", night, "2026-03-08T09:59:00Z", ""},
		{"is an hour shorter", night, "2026-03-08T10:00:00Z", closedUntil + "at 22:00"},
		{"a night with a clock that is set back is an hour longer", night, "2026-11-01T10:59:00Z", ""},
	} {
		now, err := time.Parse(time.RFC3339, c.now)
		if err != nil {
			t.Fatal(err)
		}
		if found := hoursOf(t, c.table).Closed(now); found != c.want {
			t.Errorf("%s: at %s expected %q, found %q", c.name, c.now, c.want, found)
		}
	}
}

// TestTradingHoursEndOnceADay: a position may be sold at their end, so they must not end twice when
// the clock is set back.
func TestTradingHoursEndOnceADay(t *testing.T) {
	zones := []string{
		"UTC", "Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "Asia/Kathmandu", "America/Havana",
	}
	rapid.Check(t, func(t *rapid.T) {
		zone, err := time.LoadLocation(rapid.SampledFrom(zones).Draw(t, "zone"))
		if err != nil {
			t.Fatal(err)
		}
		h := config.Hours{
			From: rapid.IntRange(0, 1439).Draw(t, "from"),
			Zone: zone,
			Days: []time.Weekday{0, 1, 2, 3, 4, 5, 6},
		}
		// A change of the clock is shorter than what is open or closed.
		h.To = (h.From + rapid.IntRange(120, 1320).Draw(t, "minutes")) % 1440
		const days = 14
		at := time.Date(2026, time.Month(rapid.IntRange(1, 12).Draw(t, "month")), rapid.IntRange(1, 31).Draw(t, "day"),
			0, 0, 0, 0, time.UTC)
		ends := 0
		open := h.Closed(at) == ""
		for range days * 24 * 60 / 5 {
			at = at.Add(5 * time.Minute)
			now := h.Closed(at) == ""
			if open && !now {
				ends++
			}
			open = now
		}
		if ends < days-1 || ends > days+1 {
			t.Errorf("expected about %d ends in as many days, found %d", days, ends)
		}
	})
}

func TestTradingHoursKnowTheirEnd(t *testing.T) {
	h := hoursOf(t, "from: '22:00', to: '02:00', timeZone: UTC, days: [Fri]")
	for now, want := range map[string]string{
		"2026-03-06 21:59:59": "2026-03-06 21:59:59",
		"2026-03-06 22:00:00": "2026-03-07 02:00:00",
		"2026-03-07 01:59:59": "2026-03-07 02:00:00",
		"2026-03-07 02:00:00": "2026-03-07 02:00:00",
		"2026-03-07 23:00:00": "2026-03-07 23:00:00",
	} {
		at, err := time.Parse(time.DateTime, now)
		if got := h.End(at).Format(time.DateTime); err != nil || got != want {
			t.Errorf("at %s: expected the end %s, found %s (%v)", now, want, got, err)
		}
	}
}

func TestWithoutTradingHoursThereIsNoLimit(t *testing.T) {
	if h := configtest.New(t, config.Machine{}, quantity).Hours; h != nil {
		t.Errorf("expected no hours, found %+v", h)
	}
}

func TestCheckHoursRefusesOnlyHoursThatNoTickCanMeet(t *testing.T) {
	const (
		daily = `
market: ETH/USD
tick: {interval: 24h}
oracle: {sources: null, exchanges: [Kraken, Coinbase]}
strategy: {signal: null, http: {url: "http://127.0.0.1:1/"}}
`
		office       = "from: '09:00', to: '15:00', timeZone: Europe/Berlin"
		betweenHours = "from: '09:10', to: '09:50'"
	)
	for name, c := range map[string]struct {
		hours, edit string
		refused     bool
	}{
		"daily ticks":             {office, "", true},
		"on some days":            {office + ", days: [Mon, Sun]", "", true},
		"ticks every four hours":  {office, "tick: {interval: 4h}", false},
		"between hourly ticks":    {betweenHours, "tick: {interval: 1h}", true},
		"a zone at half past":     {betweenHours + ", timeZone: Asia/Kolkata", "tick: {interval: 1h}", false},
		"they begin at the tick":  {"from: '00:00', to: '00:01'", "", false},
		"they end at the tick":    {"from: '00:01', to: '00:00'", "", true},
		"overnight into Thursday": {"from: '23:00', to: '01:00', days: [Wed]", "", false},
		"one whole day":           {"from: '09:00', to: '09:00', days: [Sat]", "", false},
		"in winter only":          {"from: '00:30', to: '01:30', timeZone: Europe/Berlin", "", false},
		"in summer only":          {"from: '01:30', to: '02:30', timeZone: Europe/Berlin", "", false},
		"between the two":         {"from: '01:10', to: '01:50', timeZone: Europe/Berlin", "", true},
		"sampled candles":         {office, "strategy: {candles: Sampled}", false},
		"the built-in signal":     {office, "strategy: {http: null, signal: {}}", false},
		"pushed proposals":        {office, "strategy: {http: null, inbox: {secretRef: {name: inbox}}}", false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := configtest.New(t, config.Machine{}, quantity, daily, "risk: {tradingHours: {"+c.hours+"}}", c.edit)
			if err := cfg.CheckHours(); (err != nil) != c.refused {
				t.Errorf("want refused to be %t, got %v", c.refused, err)
			}
		})
	}
}
