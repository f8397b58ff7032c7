package agent

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

func TestLeaseClientIsKeptOnceThereIsOne(t *testing.T) {
	calls := 0
	find := keepLeaseClient(func(func(string) string) (lease.API, string, error) {
		calls++
		if calls == 1 {
			return nil, "", errors.New("the token is not mounted yet")
		}
		return new(lease.Client), "pod", nil
	})
	if _, _, err := find(nil); err == nil {
		t.Fatal("expected the error of the first attempt, found none")
	}
	first, _, _ := find(nil)
	again, podUID, err := find(nil)
	if again != first || podUID != "pod" || err != nil || calls != 2 {
		t.Errorf("expected the client of the second attempt for the pod, found %q and %v after %d attempts",
			podUID, err, calls)
	}
}
