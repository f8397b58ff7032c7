package backtest

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report/picture"
)

//go:embed report.html
var reportPage string

var reportTemplate = template.Must(template.New("report").Funcs(template.FuncMap{
	"moment": moment, "percent": percent, "share": share, "signed": signed, "direction": direction, "exitClock": exitClock,
	"entryClock": func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.DateTime) },
	"duration":   func(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond },
	"ordinal":    func(i int) int { return i + 1 },
	"total": func(c Costs) (fixed.Value, error) {
		var m checked
		sum := c.total(&m)
		return sum, m.err
	},
}).Parse(reportPage))

// Report writes a run as one HTML page that needs no network and no other file. p is what Run was
// given as Watch. Equal runs give equal pages.
func Report(w io.Writer, name string, s *Summary, p *picture.Picture) error {
	if p.Empty() {
		return fmt.Errorf("report of %s: the chart data is empty, because no run was recorded in it", name)
	}
	return reportTemplate.Execute(w, struct {
		*Summary
		Name    string
		Picture *picture.Picture
		Style   template.CSS
		Charts  template.HTML
		Script  template.JS
	}{s, name, p, template.CSS(picture.Style), template.HTML(picture.Charts), template.JS(picture.Script)})
}

// exitClock returns the exit's time, with its day if that differs from the entry's.
func exitClock(entry, exit int64) string {
	const day = 86_400_000
	layout := "15:04:05"
	if exit/day != entry/day {
		layout = "01-02 " + layout
	}
	return time.UnixMilli(exit).UTC().Format(layout)
}

// direction returns the CSS class of a gain or a loss.
func direction(v fixed.Value) string {
	switch {
	case v > 0:
		return "up"
	case v < 0:
		return "down"
	}
	return ""
}

func signed(v fixed.Value) string {
	if v > 0 {
		return "+" + v.String()
	}
	return v.String()
}
