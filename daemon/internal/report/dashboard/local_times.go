package dashboard

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"regexp"
	"strings"
	"time"
)

// This file gives a page one time zone. The daemon words its sentences once, with times in UTC, for the
// terminal, the cluster and the page alike. So the page converts each such time as it encodes its data.

// utcTime matches a time in one of utcLayouts. It also matches a strategy's quoted text, which stays as it is.
var utcTime = regexp.MustCompile(`“[^”]*”|\b(\d{4}-\d\d-\d\d |\d\d? ` + months + ` (at )?)?` +
	`\d\d:\d\d(:\d\d)? UTC( on \d\d? ` + months + `\b)?`)

const months = "(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)"

// utcLayouts are the forms in which the daemon's sentences give a time.
var utcLayouts = []string{
	"15:04 MST", "15:04:05 MST", "15:04 MST on 2 Jan", "2 Jan 15:04 MST", "2 Jan 15:04:05 MST",
	"2 Jan at 15:04 MST", "2006-01-02 15:04 MST", "2006-01-02 15:04:05 MST",
}

// encodeLocal returns the data of a page as JSON, with all times of its texts in the zone of now.
func encodeLocal(data any, now time.Time) ([]byte, error) {
	local := jsonv2.MarshalToFunc(func(e *jsontext.Encoder, text string) error {
		return e.WriteToken(jsontext.String(localTimes(text, now)))
	})
	return jsonv2.Marshal(data, json.DefaultOptionsV1(), jsonv2.WithMarshalers(local))
}

// localTimes returns a text with its times in the zone of now. A time without a date counts as today's, and
// one without a year as this year's. That only decides whether summer time applies, which the zone's name shows.
func localTimes(text string, now time.Time) string {
	if !strings.Contains(text, " UTC") {
		return text
	}
	return utcTime.ReplaceAllStringFunc(text, func(found string) string {
		for _, layout := range utcLayouts {
			at, err := time.Parse(layout, found)
			if err != nil {
				continue
			}
			year, month, day := now.UTC().Date()
			if strings.Contains(layout, "Jan") {
				at = at.AddDate(year, 0, 0)
			} else if at.Year() == 0 {
				at = at.AddDate(year, int(month)-1, day-1)
			}
			return at.In(now.Location()).Format(layout)
		}
		return found
	})
}
