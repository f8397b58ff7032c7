//go:build !linux || !(amd64 || arm64)

package sandbox

import "runtime"

// Check returns ErrUnsupported.
func Check() error { return ErrUnsupported }

// Confine returns ErrUnsupported.
func Confine(Rules) error { return ErrUnsupported }

// Limit returns ErrUnsupported.
func Limit(int) error { return ErrUnsupported }

// Go runs f on a thread that ends with it.
func Go(f func()) {
	go func() {
		runtime.LockOSThread()
		f()
	}()
}
