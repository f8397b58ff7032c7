package portfolio

import (
	"errors"
	"testing"
)

func TestMissingAgentsWithholdTheHeartbeat(t *testing.T) {
	for missing, want := range map[error]bool{nil: true, errors.New("eth is invalid"): false} {
		p := &plan{missing: missing}
		if got := p.allWork(); got != want {
			t.Errorf("with the error %v: want allWork to be %t, got %t", missing, want, got)
		}
	}
}
