package agent

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

func TestMinutesReplaceALongCandleWithoutLosingItsFall(t *testing.T) {
	hour := []paper.Candle{{FromMS: 3_600_000, ToMS: 7_200_000, Low: 90}}
	withFall := []paper.Candle{{FromMS: 7_140_000, ToMS: 7_200_000, Low: 95}}
	withoutFall := []paper.Candle{{FromMS: 7_140_000, ToMS: 7_200_000, Low: 96}}
	for name, c := range map[string]struct {
		gapFromMS     int64
		minutes, want []paper.Candle
	}{
		"the minutes show the fall":       {3_600_000, withFall, withFall},
		"the minutes lack the fall":       {3_600_000, withoutFall, hour},
		"the fall came before the outage": {7_140_000, withoutFall, withoutFall},
	} {
		gap := paper.Missed{From: time.UnixMilli(c.gapFromMS), Trigger: 95}
		got := withExactFall(hour, gap, func(_, _ time.Time) ([]paper.Candle, error) { return c.minutes, nil })
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
