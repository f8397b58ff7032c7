package period_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/story/period"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

func TestPeriodsAsPeopleTypeThem(t *testing.T) {
	now := time.Date(2026, 3, 20, 11, 0, 0, 0, time.UTC)
	for _, c := range []struct{ since, until, want string }{
		{"", "", "since 2026-03-19 11:00:00"},
		{"12h", "", "since 2026-03-19 23:00:00"},
		{"2 hours ago", "", "since 2026-03-20 09:00:00"},
		{"1 day", "", "since 2026-03-19 11:00:00"},
		{"30min", "", "since 2026-03-20 10:30:00"},
		{"2w", "1 week", "from 2026-03-06 11:00:00 to 2026-03-13 11:00:00"},
		{"yesterday", "Today", "from 2026-03-19 00:00:00 to 2026-03-20 00:00:00"},
		{"yesterday 22:00", "today 06:00", "from 2026-03-19 22:00:00 to 2026-03-20 06:00:00"},
		{"22:00", "now", "from 2026-03-19 22:00:00 to 2026-03-20 11:00:00"},
		{"09:00", "17:00", "from 2026-03-20 09:00:00 to 2026-03-20 17:00:00"},
		{"22:00", "06:00", "from 2026-03-19 22:00:00 to 2026-03-20 06:00:00"},
		{"", "2026-03-10", "from 2026-03-09 00:00:00 to 2026-03-10 00:00:00"},
		{"", "2030-01-01", "from 2026-03-19 11:00:00 to 2030-01-01 00:00:00"},
		{"today 13:00", "", "since: expected a time before now, which is 2026-03-20 11:00:00 UTC"},
		{"1h", "2h", "until: expected a time after since"},
		{"1 month", "", "since: expected an age"},
		{"yesterday evening", "", "since: expected an age"},
		{"12", "", "since: expected an age"},
	} {
		p, err := period.OfArguments(c.since, c.until, "24h", now)
		got := trades.DescribePeriod(p)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("since %q until %q: want %q, got %q", c.since, c.until, c.want, got)
		}
	}
}
