package config

import (
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// Hours are the hours in which the agent may buy. It may always sell.
type Hours struct {
	// From and To are times of the day, in minutes since midnight. If To is not after From, it is on
	// the next day.
	From, To int
	// Zone of From and To.
	Zone *time.Location
	// Days on which the hours begin.
	Days []time.Weekday
	// Flatten sells a position that is held when the hours end: spec.onStop is Flatten. In a pod it
	// is false, and the operator's command on the Lease does the same.
	Flatten bool
}

// Closed returns "" within the hours. Outside of them it describes when they begin again.
func (h *Hours) Closed(now time.Time) string {
	if h.End(now).After(now) {
		return ""
	}
	begin := h.Begin(now)
	if begin.Sub(now) > 24*time.Hour {
		return fmt.Sprintf("outside trading hours, which begin on %s at %s", begin.Weekday(), begin.Format("15:04"))
	}
	return "outside trading hours, which begin at " + begin.Format("15:04")
}

// Begin returns when the hours next begin after now, in their zone.
func (h *Hours) Begin(now time.Time) time.Time {
	now = now.In(h.Zone)
	for day := 0; day <= 7; day++ {
		if begin, _ := h.on(now, day); slices.Contains(h.Days, noon(now, day).Weekday()) && now.Before(begin) {
			return begin
		}
	}
	return now // not reached: a week has each of the days
}

// End returns when the hours that include now end, or now if it is outside the hours. Hours that last a
// whole day may begin again at that moment.
func (h *Hours) End(now time.Time) time.Time {
	now = now.In(h.Zone)
	for day := -1; day <= 1; day++ { // Yesterday's hours may last until today.
		begin, end := h.on(now, day)
		if slices.Contains(h.Days, noon(now, day).Weekday()) && !now.Before(begin) && now.Before(end) {
			return end
		}
	}
	return now
}

// on returns the start and end of the trading hours that begin day days from now. Both are absolute
// times, so an hour repeated by daylight saving can't end trading twice.
func (h *Hours) on(now time.Time, day int) (begin, end time.Time) {
	at := func(day, minutes int) time.Time {
		return inZone(time.Date(now.Year(), now.Month(), now.Day()+day, 0, minutes, 0, 0, time.UTC), h.Zone)
	}
	begin = at(day, h.From)
	end = at(day, h.To)
	if h.To <= h.From {
		end = at(day+1, h.To)
	}
	return begin, end
}

// inZone interprets the date and clock time of wall in zone. If daylight saving skips that time, it
// returns the moment of the change, whereas time.Date may pick a time before or after it.
func inZone(wall time.Time, zone *time.Location) time.Time {
	t := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), 0, 0, zone)
	_, offset := t.Zone()
	begin, end := t.ZoneBounds()
	switch shown := t.Unix() + int64(offset); {
	case shown < wall.Unix():
		return end
	case shown > wall.Unix():
		return begin
	}
	return t
}

// noon returns noon UTC on the date that is day days from now, so that daylight saving can't shift
// the date.
func noon(now time.Time, day int) time.Time {
	return time.Date(now.Year(), now.Month(), now.Day()+day, 12, 0, 0, 0, time.UTC)
}

// newHours returns the trading hours of a spec, or nil if it has none.
func newHours(s *v1alpha1.TauDaemonSpec, p *agentspec.Problems) *Hours {
	t := s.Risk.TradingHours
	if t == nil {
		return nil
	}
	minutes := func(text string) int {
		at, _ := time.Parse("15:04", text) // the CRD has checked the format
		return 60*at.Hour() + at.Minute()
	}
	zone, err := time.LoadLocation(t.TimeZone)
	if err != nil || zone == time.Local { // Local would differ between machines
		p.Add("spec.risk.tradingHours.timeZone", "must be a time zone by its IANA name, such as Europe/Berlin, got %q",
			t.TimeZone)
	}
	h := &Hours{From: minutes(t.From), To: minutes(t.To), Zone: zone, Flatten: s.OnStop == v1alpha1.StopFlatten}
	for day := time.Sunday; day <= time.Saturday; day++ {
		if len(t.Days) == 0 || slices.Contains(t.Days, v1alpha1.Day(day.String()[:3])) {
			h.Days = append(h.Days, day)
		}
	}
	return h
}

// CheckHours returns an error if the agent can never buy, because none of its ticks falls into its
// trading hours. New does not check this, so that a daemon with such hours still guards its position.
//
// Only ticks on an exchange's candles have fixed times. Other ticks are counted from the daemon's
// start, or follow a pushed proposal, so they can meet any hours.
func (c *Config) CheckHours() error {
	h := c.Hours
	if h == nil || c.Strategy.Candles == nil {
		return nil
	}
	start := time.Duration(h.From) * time.Minute
	length := time.Duration(h.To-h.From) * time.Minute
	if length <= 0 {
		length += 24 * time.Hour
	}
	spec := &c.Resource.Spec
	agent := agentspec.RulesAgent(spec)
	for _, day := range h.Days {
		if agent.TicksDuring(h.Zone.String(), int(day), start.Milliseconds(), length.Milliseconds()) {
			return nil
		}
	}
	var p agentspec.Problems
	p.Add("spec.risk.tradingHours", "the agent can never buy, because no tick falls into the hours from %s. "+
		"It ticks when a candle closes, every %s counted from 00:00 UTC. "+
		"Include such a time in the hours, or shorten spec.tick.interval", h, spec.Tick.Interval)
	return p.Err(c.origin)
}

// String returns the hours such as "07:00 to 22:00, Europe/Berlin".
func (h *Hours) String() string {
	return fmt.Sprintf("%02d:%02d to %02d:%02d, %s", h.From/60, h.From%60, h.To/60, h.To%60, h.Zone)
}
