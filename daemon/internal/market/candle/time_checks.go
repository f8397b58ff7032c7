package candle

import (
	"regexp"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/datetime"
)

// roundedMS is the step of Unix times that have been rounded to seven digits or fewer. Excel keeps six.
const roundedMS = 1_000_000

// scientific matches a Unix time as a spreadsheet shortens it.
var scientific = regexp.MustCompile(`^\d([.,]\d{1,6})?[eE]\+?\d\d?$`)

// timeDoubts gathers the signs that a table's times, although each is valid, are not the true ones.
type timeDoubts struct {
	// line and field are those of the first time.
	line  int
	field string
	// exact is set once a time is no multiple of roundedMS, and offHour once one is no whole hour.
	exact, offHour bool

	// other reads the dates with the year first, until it is ruled out. path and otherPath are the
	// sums of the steps from row to row, in our reading and in that one.
	other           datetime.Parser
	ruledOut        bool
	otherMS         int64
	path, otherPath float64
}

// observeTime examines a row's time, before the row is added to t.sequence.
func (t *table) observeTime(line int, field string, ms int64) {
	d := &t.doubts
	if t.sequence.count == 0 {
		d.line = line
		d.field = field
		d.other.Order = datetime.YearFirst
	}
	d.exact = d.exact || ms%roundedMS != 0
	d.offHour = d.offHour || ms%time.Hour.Milliseconds() != 0
	if d.ruledOut {
		return
	}
	other, ok := d.other.Date(field)
	if t.sequence.count > 0 {
		d.path += float64(max(ms-t.sequence.lastMS, t.sequence.lastMS-ms))
		d.otherPath += float64(max(other.MS-d.otherMS, d.otherMS-other.MS))
	}
	d.otherMS = other.MS
	d.ruledOut = !ok || d.otherPath > 100*d.path
}

// checkTimes refuses times that a spreadsheet has rounded, and dates that may begin with the year.
func (t *table) checkTimes() error {
	d := &t.doubts
	if t.sequence.count == 0 {
		return nil
	}
	// Rounded times lose their exponent when the sheet is formatted as numbers and saved again.
	savedAgain := t.sequence.count >= 10 && d.offHour && !t.literalMS
	if !d.exact && (scientific.MatchString(d.field) || savedAgain) {
		return t.roundedTimes(d.line, d.field)
	}
	// In the wrong reading, the next day is a year away. If both readings fit, only a date with a named
	// month is taken to begin with the day, as it nearly always does.
	const margin = 1.1 // months and years differ in length
	mayBeYearFirst := margin*d.otherPath < d.path
	if strings.Contains(d.field, "/") {
		mayBeYearFirst = d.otherPath <= margin*d.path
	}
	if mayBeYearFirst && !d.ruledOut {
		return refuse(t.name, d.line,
			"%s may have the year or the day first, and no other row decides it; write dates as 2024-01-31",
			quote(d.field))
	}
	return nil
}

func (t *table) roundedTimes(line int, field string) error {
	return refuse(t.name, line, "time: a spreadsheet has rounded the Unix times, such as %s, and their last digits "+
		"are lost; use the original file, or format the column as whole numbers before you save it", quote(field))
}
