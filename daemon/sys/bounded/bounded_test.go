package bounded_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

func TestHungResourceCostsOneWaitAndRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		disk := make(chan struct{})
		begun := time.Now()
		read := func() (string, error) { <-disk; return "text", nil }
		for range 3 {
			if _, err := bounded.Do("a", time.Second, read); !errors.As(err, new(*bounded.TimeoutError)) {
				t.Fatalf("want a timeout, got %v", err)
			}
		}
		if waited := time.Since(begun); waited != time.Second {
			t.Errorf("want three calls to wait 1s in all, got %v", waited)
		}
		if err := bounded.Run("b", time.Second, func() error { return nil }); err != nil {
			t.Errorf("want another resource to work, got %v", err)
		}
		close(disk)
		synctest.Wait()
		if text, err := bounded.Do("a", time.Second, read); text != "text" || err != nil {
			t.Errorf("want the text once the disk responds, got %q, %v", text, err)
		}
	})
}
