package proposal

import (
	"errors"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
)

// failingFeed is a feed whose last request has had the result err.
type failingFeed struct {
	Candles
	err error
}

func (f failingFeed) Failure() error { return f.err }

func TestWithheldCandlesAreMissedOnlyWhileTheirRequestsFail(t *testing.T) {
	for failure, want := range map[error]Condition{errors.New("status 503"): NoCandles, nil: Working} {
		c := Collector{
			Candles: failingFeed{err: failure},
			Clock:   &execution.Clock{Boot: func() time.Duration { return time.Hour }},
		}
		c.health.candles = candleWait{until: time.Minute}
		c.WithholdCandles()
		if got := c.Health().Condition; got != want {
			t.Errorf("after the failure %v: want the condition %d, got %d", failure, want, got)
		}
	}
}
