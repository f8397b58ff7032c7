package bounded

import (
	"fmt"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// FileTime is the limit for reading or writing a few small files.
const FileTime = 2 * time.Second

// TimeoutError means that a call was given up, or that an earlier one has still not returned.
type TimeoutError struct{ Limit time.Duration }

// Error implements error.
func (e *TimeoutError) Error() string {
	return fmt.Sprintf("the file system did not respond within %v", e.Limit)
}

// hung holds the resources with a call that was given up and has not returned.
var hung sync.Map

// Do returns the result of f, or a *TimeoutError after limit. resource names what f uses, such as a
// folder. While a call on it hangs, others fail at once: they would hang too, each with a thread.
func Do[T any](resource string, limit time.Duration, f func() (T, error)) (T, error) {
	var none T
	if _, hangs := hung.Load(resource); hangs {
		return none, &TimeoutError{limit}
	}
	var result T
	call := task.Async(func() (err error) {
		result, err = f()
		return err
	})
	// The timeout is split into several waits, so that f still gets time to return after the
	// process was suspended for longer than limit.
	const waits = 4
	for range waits {
		select {
		case <-call.Done():
			return result, call.Wait()
		case <-time.After(limit / waits):
		}
	}
	hung.Store(resource, nil)
	task.Go(task.Crash, func() {
		<-call.Done()
		hung.Delete(resource)
	})
	return none, &TimeoutError{limit}
}

// Run is Do for a function without a result.
func Run(resource string, limit time.Duration, f func() error) error {
	_, err := Do(resource, limit, func() (struct{}, error) { return struct{}{}, f() })
	return err
}
