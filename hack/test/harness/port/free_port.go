package port

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
)

// Free returns a loopback address on which nothing listens. Its port lies below the ephemeral
// range, so the kernel does not give it to another test's socket before the program has bound it.
func Free(t testing.TB) string {
	t.Helper()
	address, err := Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return address
}

// The ports are tried in turn from a random one, so that a program that needs several never gets one twice.
var (
	firstPort = rand.Int64N(10_000)
	tried     atomic.Int64
)

// Find is Free for a program that is not a test.
func Find(ctx context.Context) (string, error) {
	var err error
	for range 100 {
		address := fmt.Sprint("127.0.0.1:", 20_000+(firstPort+tried.Add(1))%10_000)
		var listener net.Listener
		if listener, err = new(net.ListenConfig).Listen(ctx, "tcp", address); err == nil {
			return address, listener.Close()
		}
	}
	return "", fmt.Errorf("found no free port: %w", err)
}
