package httpx

import (
	"context"
	"time"
)

// Hook is called before each request to a venue, and returns its context. end is called afterwards,
// with whether a response arrived.
type Hook func(context.Context) (_ context.Context, end func(responded bool))

type hookKey struct{}

// WithHook returns a context whose requests call h. So a caller can limit and measure each request of
// a call that makes several.
func WithHook(ctx context.Context, h Hook) context.Context {
	return context.WithValue(ctx, hookKey{}, h)
}

// WithRequestTimeout returns a context in which each request has that timeout, besides the Hook of ctx.
func WithRequestTimeout(ctx context.Context, timeout time.Duration) context.Context {
	outer := ctx.Value(hookKey{})
	return WithHook(ctx, func(caller context.Context) (context.Context, func(bool)) {
		limited, cancel := context.WithTimeout(context.WithValue(caller, hookKey{}, outer), timeout)
		request, end := Begin(limited)
		return request, func(responded bool) {
			end(responded)
			cancel()
		}
	})
}

// Begin calls the Hook of ctx, if it has one.
func Begin(ctx context.Context) (_ context.Context, end func(responded bool)) {
	if h, ok := ctx.Value(hookKey{}).(Hook); ok {
		return h(ctx)
	}
	return ctx, func(bool) {}
}
