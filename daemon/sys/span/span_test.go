package span_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/span"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]int64{
		"0s": 0, "250ms": 250, "1.5s": 1500, "90m": 5_400_000, "72h": 259_200_000, "3d": 259_200_000,
		"1.5d": 129_600_000, "1d12h": 129_600_000, "106751d": 9_223_286_400_000,
	} {
		if got, ok := span.Parse(text); !ok || got != want {
			t.Errorf("%s: expected %d ms, found %d, %t", text, want, got, ok)
		}
	}
	for _, text := range []string{"", "3", "d", "3 d", "3D", "3days", "1w", "-1h", "1h30", "106752d", "106751d1d"} {
		if got, ok := span.Parse(text); ok || got != 0 {
			t.Errorf("%q: expected a refusal, found %d ms, %t", text, got, ok)
		}
	}
}
