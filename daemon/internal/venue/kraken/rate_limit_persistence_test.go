package kraken

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestSavedCountIgnoresTheTimesOfItsFile(t *testing.T) {
	m := newMarket(t, nil)
	path := filepath.Join(t.TempDir(), "calls")
	m.venue.KeepCount(path)
	first := m.venue.driver.client
	first.saveCount(2)
	<-first.countFile.writing.Done()
	expectLeft := func(want time.Duration) {
		t.Helper()
		forged := m.clock.Now().Add(time.Hour)
		if err := os.Chtimes(path, forged, forged); err != nil {
			t.Fatal(err)
		}
		m.restart()
		m.venue.InheritCount(path)
		c := m.venue.driver.client
		if got := c.counter.left(c.now()); got != want {
			t.Errorf("expected the counter to reach 0 in %v, found %v", want, got)
		}
	}
	expectLeft(6062 * time.Millisecond)
	put(t, path, "")
	expectLeft(0)
}
