package period

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/sys/datetime"
	"github.com/taudaemon/taudaemon/daemon/sys/span"
)

// Flags are the flags --since and --until, as the user typed them.
type Flags struct {
	since, until string
	// length is the default of --since, as an age before the end of the period.
	length string
}

// AddTo gives a command the flags. length is how long the period is without --since, such as 24h. If
// length is empty, the period begins with the ledger. Otherwise it ends now at the latest, so it can't begin later.
func (p *Flags) AddTo(c *cobra.Command, length string) {
	p.length = length
	begins := "the first record"
	if length != "" {
		begins = length + " before the end"
	}
	c.Flags().StringVar(&p.since, "since", "",
		"begin at this age (12h, 7d) or UTC time (2026-01-02, \"2026-01-02 15:04\", 15:04) (default: "+begins+")")
	c.Flags().StringVar(&p.until, "until", "", "end at this age or time (default: the last record)")
}

// Period returns the period that the flags name. It fails if a flag is neither an age nor a time, or if
// the period ends before it begins.
func (p *Flags) Period(now time.Time) (records.Period, error) { return p.parse("--", now) }

// OfArguments is [Flags.Period] for arguments that are named since and until, without dashes. length is as
// for [Flags.AddTo].
func OfArguments(since, until, length string, now time.Time) (records.Period, error) {
	return (&Flags{since, until, length}).parse("", now)
}

func (p *Flags) parse(dashes string, now time.Time) (period records.Period, err error) {
	if period.UntilMS, err = ParseMoment(dashes+"until", p.until, now); err != nil {
		return period, err
	}
	if ms, ok := span.Parse(p.length); ok && p.since == "" {
		period.SinceMS = min(cmp.Or(period.UntilMS, now.UnixMilli()), now.UnixMilli()) - ms
		return period, nil
	}
	if period.SinceMS, err = ParseMoment(dashes+"since", p.since, now); err != nil {
		return period, err
	}
	if p.length != "" && period.SinceMS > now.Add(time.Minute).UnixMilli() { // Two clocks may differ a little.
		return period, fmt.Errorf("%ssince: expected a time before now, which is %s UTC, found %q, which is %s UTC",
			dashes, now.UTC().Format(time.DateTime), p.since,
			time.UnixMilli(period.SinceMS).UTC().Format(time.DateTime))
	}
	if period.EndsBefore(period.SinceMS) && clockTime.MatchString(p.until) { // From 09:00 to 17:00, asked at noon.
		period.UntilMS += (24 * time.Hour).Milliseconds()
	}
	if period.EndsBefore(period.SinceMS) {
		return period, fmt.Errorf(
			"%suntil: expected a time after %ssince, which is %s UTC, found %q, which is %s UTC",
			dashes, dashes, time.UnixMilli(period.SinceMS).UTC().Format(time.DateTime), p.until,
			time.UnixMilli(period.UntilMS).UTC().Format(time.DateTime))
	}
	return period, nil
}

// ParseMoment returns the Unix time in milliseconds that a flag names, or 0 if text is empty. It accepts
// an age, a date with an optional time and zone, a time of day within the last 24 hours, and the words
// now, today and yesterday, the last two with an optional time. A time without a zone is in UTC, as all
// commands print it. Any other text is an error.
func ParseMoment(flag, text string, now time.Time) (int64, error) {
	if text == "" {
		return 0, nil
	}
	ms, ok := moment(strings.TrimSpace(text), now.UTC())
	if !ok {
		return 0, fmt.Errorf("%s: expected an age such as 12h or 7d, or a time such as 2026-01-02, "+
			"\"2026-01-02 15:04\" or 15:04, found %q", flag, text)
	}
	return max(ms, 1), nil // 0 would be an open end.
}

func moment(text string, now time.Time) (ms int64, ok bool) {
	const day = 24 * time.Hour
	if strings.EqualFold(text, "now") {
		return now.UnixMilli(), true
	}
	word, timeOfDay, _ := strings.Cut(text, " ")
	if back, named := map[string]time.Duration{"today": 0, "yesterday": day}[strings.ToLower(word)]; named {
		return datetime.Parse(strings.TrimSpace(now.Add(-back).Format(time.DateOnly) + " " + timeOfDay))
	}
	if ms, ok := age(strings.TrimSuffix(text, " ago")); ok {
		return now.UnixMilli() - ms, true
	}
	if ms, ok := datetime.Parse(text); ok {
		return ms, true
	}
	ms, ok = datetime.Parse(now.AddDate(0, 0, 2).Format(time.DateOnly) + " " + text)
	for ms > now.UnixMilli() { // A zone can put the time of day on another date.
		ms -= day.Milliseconds()
	}
	return ms, ok && strings.ContainsAny(text, ":mM") // A bare 12 could be an age without its unit.
}

// clockTime matches a time of day without a date.
var clockTime = regexp.MustCompile(`(?i)^\s*\d\d?(:| ?[ap]m)`)

// ageInWords matches an age such as "2 days" or 1w. The first letter of its unit is that of package span.
var ageInWords = regexp.MustCompile(`^([0-9.]+) ?(w|(?:week|day|hour|min|minute|second)s?)$`)

func age(text string) (ms int64, ok bool) {
	parts := ageInWords.FindStringSubmatch(text)
	switch {
	case parts == nil:
		return span.Parse(text)
	case parts[2][0] == 'w':
		ms, ok = span.Parse(parts[1] + "d")
		return 7 * ms, ok
	}
	return span.Parse(parts[1] + parts[2][:1])
}
