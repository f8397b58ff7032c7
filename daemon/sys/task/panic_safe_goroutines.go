package task

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// PanicError is a panic that was recovered.
type PanicError struct {
	Value any
	// Stack is that of the goroutine in which the panic began.
	Stack string
}

// Error returns the panic's value, without its stack.
func (p *PanicError) Error() string { return fmt.Sprintf("a bug in taud: %v", p.Value) }

// raised is a panic that continues in another goroutine. If nobody recovers it, the runtime prints
// both stacks.
type raised struct{ first *PanicError }

func (r raised) String() string { return fmt.Sprintf("%v\n\n%s", r.first.Value, r.first.Stack) }

// raise continues the panic in the calling goroutine. It does nothing if p is nil.
func raise(p *PanicError) {
	if p != nil {
		panic(raised{p})
	}
}

// Catch calls f, and returns its panic or nil.
func Catch(f func()) (p *PanicError) {
	defer func() {
		switch value := recover().(type) {
		case nil:
		case raised:
			p = value.first
		default:
			p = &PanicError{Value: value, Stack: string(debug.Stack())}
		}
	}()
	f()
	return nil
}

// Handler receives a panic, in the goroutine in which it happened.
type Handler func(*PanicError)

// Crash is the Handler that ends the process. It is for code that can't panic, or that never runs
// beside another agent.
func Crash(p *PanicError) { raise(p) }

// Go runs f in a goroutine. If f panics, onPanic is called after its deferred calls.
func Go(onPanic Handler, f func()) {
	go func() {
		if p := Catch(f); p != nil {
			onPanic(p)
		}
	}()
}

type supervisorKey struct{}

// WithSupervisor returns a context whose [Supervisor] is h.
func WithSupervisor(ctx context.Context, h Handler) context.Context {
	return context.WithValue(ctx, supervisorKey{}, h)
}

// Supervisor returns the Handler of the agent that ctx belongs to. Without one, a panic ends the process.
func Supervisor(ctx context.Context) Handler {
	if h, ok := ctx.Value(supervisorKey{}).(Handler); ok {
		return h
	}
	return Crash
}

// Future is the result of a function that runs in a goroutine.
type Future[T any] struct {
	done     chan struct{}
	result   T
	panicked *PanicError
}

// Async runs f in a goroutine.
func Async[T any](f func() T) *Future[T] {
	future := &Future[T]{done: make(chan struct{})}
	go func() {
		defer close(future.done)
		future.panicked = Catch(func() { future.result = f() })
	}()
	return future
}

// Done returns a channel that is closed when the function has ended.
func (f *Future[T]) Done() <-chan struct{} { return f.done }

// Wait waits for the function's result. It panics if the function did.
func (f *Future[T]) Wait() T {
	<-f.done
	raise(f.panicked)
	return f.result
}

// Group is a sync.WaitGroup whose Wait panics if one of its goroutines did. The zero value is empty.
type Group struct {
	// OnPanic, if set, receives each panic at once instead. Use it if Wait is called only at shutdown.
	OnPanic Handler

	running sync.WaitGroup
	first   atomic.Pointer[PanicError]
}

// Go runs f in a goroutine.
func (g *Group) Go(f func()) {
	g.running.Go(func() {
		switch p := Catch(f); {
		case p == nil:
		case g.OnPanic != nil:
			g.OnPanic(p)
		default:
			g.first.CompareAndSwap(nil, p)
		}
	})
}

// Wait waits until all goroutines have ended.
func (g *Group) Wait() {
	g.running.Wait()
	raise(g.first.Load())
}
