package kraken

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/task"
)

func TestATurnEndsDespiteAPanicOrAHang(t *testing.T) {
	for wait, send := range map[time.Duration]func() *failure{
		0:         func() *failure { panic("a bug") },
		orderTurn: func() *failure { time.Sleep(time.Hour); return nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &client{key: NewKey()}
			faulty := task.Async(func() *failure { return c.inTurn(t.Context(), orderTurn, send) })
			synctest.Wait()
			begun := time.Now()
			f := c.inTurn(t.Context(), orderTurn, func() *failure { return nil })
			if f != nil || time.Since(begun) != wait {
				t.Errorf("expected a turn after %v, found %v after %v", wait, f, time.Since(begun))
			}
			<-faulty.Done()
		})
	}
}
