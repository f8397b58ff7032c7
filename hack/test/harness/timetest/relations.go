package timetest

import (
	"testing"
	"time"
)

// Below fails the test unless short is less than long. why says what depends on that.
func Below(t testing.TB, why string, short, long time.Duration) {
	t.Helper()
	if short >= long {
		t.Errorf("%s: expected %v to be less than %v", why, short, long)
	}
}
