package candle

import (
	"regexp"
	"strconv"
	"strings"
	"time"
)

// stamp is a parsed time.
type stamp struct {
	ms int64
	// notation names how the time was written, for the notes.
	notation string
}

// dayOrder is the order of day and month in a date that ends with the year.
type dayOrder uint8

const (
	unknownOrder dayOrder = iota
	dayFirst
	monthFirst
)

// lastMS is the start of the year 2200. A later time is a misread number.
const lastMS = 7_258_118_400_000

// ParseTime returns the Unix time in milliseconds of a time in any notation that a price file may have. It
// rejects a date such as 01/02/2026, whose order of day and month is unknown.
func ParseTime(s string) (ms int64, ok bool) {
	t, ok := parseTime(s, unknownOrder)
	return t.ms, ok
}

// parseTime reads a Unix time, or a date with an optional time of day and zone.
func parseTime(s string, order dayOrder) (stamp, bool) {
	if digits, rest := cutDigits(s); rest == "" && (len(digits) == 8 || len(digits) == 12 || len(digits) == 14) {
		// Try a compact date such as 20240131 first. As Unix times, such numbers are before 1977 or
		// after 2500.
		if t, ok := parseDate(s, order); ok {
			return t, true
		}
	}
	if d, ok := parseDecimal(s); ok {
		return unixTime(d)
	}
	return parseDate(s, order)
}

// unixTime detects the unit by magnitude, row by row: some archives changed it over the years.
func unixTime(d decimal) (stamp, bool) {
	n, err := strconv.ParseInt(d.whole, 10, 64)
	var t stamp
	switch {
	case err != nil || n < 1e8: // a row number, or a spreadsheet's day number
		return t, false
	case n < 1e10:
		ms, _ := strconv.ParseInt((d.fraction + "000")[:3], 10, 64)
		t = stamp{1000*n + ms, "Unix seconds"}
	case n < 1e14:
		t = stamp{n, "Unix milliseconds"}
	case n < 1e17:
		t = stamp{n / 1e3, "Unix microseconds"}
	default:
		t = stamp{n / 1e6, "Unix nanoseconds"}
	}
	return t, t.ms < lastMS
}

func atoi(digits string) int {
	n := 0
	for i := range len(digits) {
		n = 10*n + int(digits[i]-'0')
	}
	return n
}

// namedMonth matches 2 Jan 2024, 02-Jan-24 and Jan 2, 2024.
var namedMonth = regexp.MustCompile(
	`^(?:(\d\d?)[ -]([A-Za-z]{3})[a-z]*|([A-Za-z]{3})[a-z]*[ -](\d\d?)),?[ -](\d{4}|\d\d)\b`)

// cutDate reads the date at the start of s. The caller checks its ranges.
func cutDate(s string, order dayOrder) (year, month, day int, rest string, ok bool) {
	a, rest := cutDigits(s)
	if len(a) >= 8 {
		return atoi(a[:4]), atoi(a[4:6]), atoi(a[6:8]), s[8:], true
	}
	var b, c string
	if rest != "" && strings.IndexByte("-./", rest[0]) >= 0 {
		separator := rest[:1]
		if b, rest = cutDigits(rest[1:]); strings.HasPrefix(rest, separator) {
			c, rest = cutDigits(rest[1:])
		}
	}
	switch {
	case len(a) == 4 && len(b) == 2 && c == "" && rest == "" && s[4] == '-':
		return atoi(a), atoi(b), 1, "", true
	case a == "" || b == "" || c == "":
		m := namedMonth.FindStringSubmatch(s)
		if m == nil {
			return 0, 0, 0, "", false
		}
		named, err := time.Parse("Jan", m[2]+m[3])
		return fullYear(m[5]), int(named.Month()), atoi(m[1] + m[4]), s[len(m[0]):], err == nil
	case len(a) == 4:
		return atoi(a), atoi(b), atoi(c), rest, true
	case order == monthFirst:
		a, b = b, a
	}
	// Accept a two-digit year only with slashes. With other separators, the year could be the first
	// field.
	return fullYear(c), atoi(b), atoi(a), rest, order != unknownOrder &&
		(len(c) == 4 || len(c) == 2 && strings.Contains(s, "/"))
}

// fullYear expands a year of two digits as POSIX does.
func fullYear(digits string) int {
	switch year := atoi(digits); {
	case len(digits) > 2:
		return year
	case year < 69:
		return 2000 + year
	default:
		return 1900 + year
	}
}

func parseDate(s string, order dayOrder) (stamp, bool) {
	year, month, day, rest, ok := cutDate(s, order)
	date := time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC)
	if !ok || year < 1800 || year >= 2200 || int(date.Month()) != month || date.Day() != day {
		return stamp{}, false
	}
	clock, rest, ok := cutClock(strings.TrimLeft(rest, " T,"))
	t := stamp{date.UnixMilli() + clock.Milliseconds(), "dates without a time zone, read as UTC"}
	if rest = strings.TrimSpace(rest); rest == "" || !ok {
		return t, ok
	}
	t.notation = "dates with a time zone, converted to UTC"
	switch rest = strings.TrimPrefix(strings.TrimPrefix(strings.TrimSuffix(rest, " UTC"), "UTC"), "GMT"); {
	case rest == "" || rest == "Z":
		return t, true
	case rest[0] != '+' && rest[0] != '-' || len(rest) == 1:
		return t, false
	}
	offset, tail, ok := cutClock(rest[1:])
	if rest[0] == '-' {
		offset = -offset
	}
	t.ms -= offset.Milliseconds()
	return t, ok && tail == ""
}

// cutClock reads a time of day, if s starts with one: 17:05, 17:05:00.250, 170500, 5:05 PM or 05-PM.
func cutClock(s string) (clock time.Duration, rest string, ok bool) {
	var parts [3]int
	digits, rest := cutDigits(s)
	switch len(digits) {
	case 0:
		return 0, s, true
	case 1, 2:
		parts[0] = atoi(digits)
		for i := 1; i < 3 && strings.HasPrefix(rest, ":"); i++ {
			if digits, rest = cutDigits(rest[1:]); len(digits) != 2 {
				return 0, "", false
			}
			parts[i] = atoi(digits)
		}
	case 4, 6:
		parts = [3]int{atoi(digits[:2]), atoi(digits[2:4]), atoi(digits[4:])}
	default:
		return 0, "", false
	}
	if strings.HasPrefix(rest, ".") {
		digits, rest = cutDigits(rest[1:])
		clock = time.Duration(atoi((digits + "000")[:3])) * time.Millisecond
	}
	half := strings.TrimLeft(rest, " -")
	if len(half) >= 2 && (strings.EqualFold(half[:2], "AM") || strings.EqualFold(half[:2], "PM")) {
		if parts[0] > 12 {
			return 0, "", false
		}
		parts[0] %= 12
		rest = half[2:]
		if strings.EqualFold(half[:2], "PM") {
			parts[0] += 12
		}
	}
	return clock + time.Duration(3600*parts[0]+60*parts[1]+parts[2])*time.Second, rest, parts[0] < 24 &&
		parts[1] < 60 && parts[2] < 60
}

// isTime reports whether s is a time in either order of day and month.
func isTime(s string) bool {
	_, day := parseTime(s, dayFirst)
	_, month := parseTime(s, monthFirst)
	return day || month
}

// detectDayOrder finds the first date that can only be read in one order of day and month.
func (t *table) detectDayOrder() error {
	ambiguous := ""
	ambiguousLine := 0
	for line, row := range t.body() {
		field := t.timeText(row)
		if !isTime(field) {
			continue
		}
		if _, ok := parseTime(field, unknownOrder); ok {
			break
		}
		_, day := parseTime(field, dayFirst)
		_, month := parseTime(field, monthFirst)
		switch {
		case !month:
			t.order = dayFirst
			t.notes.add("dates have the day before the month")
			return nil
		case !day:
			t.order = monthFirst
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
