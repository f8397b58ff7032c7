package httpx_test

import (
	"errors"
	"net"
	"testing"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

func TestListenerBindsABusyAddressOnceItIsFree(t *testing.T) {
	listen := func(address string) *httpx.Listener {
		l, err := httpx.Listen(address, logr.Discard())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		return l
	}
	first := listen(port.Free(t))
	address := first.Addr().String()
	second := listen(address)
	closed := listen(address)
	if first.Err() != nil || second.Err() == nil {
		t.Fatalf("want an error for the second listener only, got %v and %v", first.Err(), second.Err())
	}
	if err := errors.Join(first.Close(), closed.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := closed.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("want a closed listener to stop trying, got %v", err)
	}
	go func() {
		for t.Context().Err() == nil {
			if c, err := net.Dial("tcp", address); err == nil {
				_ = c.Close()
				return
			}
		}
	}()
	c, err := second.Accept()
	if err != nil || second.Err() != nil {
		t.Fatalf("want a connection, got %v and %v", err, second.Err())
	}
	_ = c.Close()
	if _, err := httpx.Listen("8080", logr.Discard()); err == nil {
		t.Error("want an error for a malformed address")
	}
}
