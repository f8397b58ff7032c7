package venue

import (
	"context"
	"time"
)

// Clock is the time of the machine. Its wall clock may be set forward or back at any moment, so
// every wait and every age is measured on Boot.
type Clock struct {
	// Wall is the wall clock, for records and for what a venue or a source has dated.
	Wall func() time.Time
	// Boot is a monotonic clock: the time since the machine booted, including suspends.
	Boot func() time.Duration
}

// Monotonic returns Boot as a nonzero time.Time. Compare it only with other results of Monotonic.
func (c Clock) Monotonic() time.Time { return time.Unix(0, 0).Add(c.Boot()) }

// Until returns the time left until a Unix time in milliseconds, by the wall clock as it is set now.
func (c Clock) Until(ms int64) time.Duration { return time.UnixMilli(ms).Sub(c.Wall()) }

// WithOptionalTimeout returns the context for requests whose result is optional. Its timeout is a
// quarter of the time that ctx has left, and at most longest. The rest remains for the essential
// requests that follow.
func WithOptionalTimeout(ctx context.Context, longest time.Duration) (context.Context, context.CancelFunc) {
	if series := SeriesOf(ctx); series != nil {
		longest = min(longest, series.optionalTimeout())
	}
	if deadline, ok := ctx.Deadline(); ok {
		longest = min(longest, time.Until(deadline)/4)
	}
	return context.WithTimeout(ctx, longest)
}

// Within reports whether t is set, and less than d before now.
func Within(now, t time.Time, d time.Duration) bool {
	age := now.Sub(t)
	return !t.IsZero() && 0 <= age && age < d
}
