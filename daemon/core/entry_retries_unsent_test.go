package core

import "testing"

func TestUnsentBuyUsesUpNoTryForFiveMinutes(t *testing.T) {
	const first = 1_800_000_000_000
	for after, want := range map[int64]int{0: 2, LongLifeMS - 1: 2, LongLifeMS: 1, -1: 1} {
		var m Missed
		for _, ms := range []int64{first, first + after} {
			m.note(&Intent{}, &Outcome{MS: ms, NotSent: true})
		}
		if m.Unsent != want {
			t.Errorf("a second buy after %d ms: want %d that use up no try, got %d", after, want, m.Unsent)
		}
	}
}
