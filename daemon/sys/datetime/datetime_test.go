package datetime_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/datetime"
)

func TestSpellingsOfTimes(t *testing.T) {
	for want, spellings := range map[string][]string{
		"2024-09-02 00:00:00": {"2024-09-02", "2024/9/2", "2024.09.02", "20240902", "2 Sept 2024", "02-SEP-24",
			"September 2, 2024", "2024-09-02Z", "2024-09-02 12:00 AM"},
		"2024-09-02 13:05:00": {"202409021305", "20240902T130500Z", "20240902 130500", "Sep 2, 2024, 1:05 pm",
			"2024-09-02 1:05:00PM", "2024-09-02 14:05 UTC+1", "2024-09-02 18:35 +5:30", "2024-09-02 13:05 GMT",
			"2024-09-02 08:05:00.000 GMT-0500", "2024-09-02 13:05:00 +0000 UTC", "2024-09-02T15:05:00+02"},
		"2024-09-01 00:00:00": {"2024-09"},
	} {
		for _, s := range spellings {
			ms, ok := datetime.Parse(s)
			if got := time.UnixMilli(ms).UTC().Format(time.DateTime); !ok || got != want {
				t.Errorf("%q: want %s, got %s, %v", s, want, got, ok)
			}
		}
	}
}
