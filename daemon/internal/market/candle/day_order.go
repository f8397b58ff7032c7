package candle

import (
	"github.com/taudaemon/taudaemon/daemon/sys/datetime"
)

// isTime reports whether s is a time in either order of day and month.
func isTime(s string) bool {
	_, day := (&datetime.Parser{Order: datetime.DayFirst}).Parse(s)
	_, month := (&datetime.Parser{Order: datetime.MonthFirst}).Parse(s)
	return day || month
}

// detectDayOrder finds the first date that can only be read in one order of day and month.
func (t *table) detectDayOrder() error {
	ambiguous := ""
	ambiguousLine := 0
	byDay := datetime.Parser{Order: datetime.DayFirst}
	byMonth := datetime.Parser{Order: datetime.MonthFirst}
	for line, row := range t.body() {
		field := t.timeText(row)
		_, day := byDay.Parse(field)
		_, month := byMonth.Parse(field)
		if !day && !month {
			continue
		}
		if _, ok := datetime.Parse(field); ok {
			break
		}
		switch {
		case !month:
			t.times.Order = datetime.DayFirst
			t.notes.add("dates have the day before the month")
			return nil
		case !day:
			t.times.Order = datetime.MonthFirst
			t.notes.add("dates have the month before the day")
			return nil
		case ambiguous == "":
			ambiguous = field
			ambiguousLine = line
		}
	}
	if ambiguous != "" {
		return refuse(t.name, ambiguousLine,
			"%s may have the day or the month first, and no other row decides it; write dates as 2024-01-31",
			quote(ambiguous))
	}
	return nil
}
