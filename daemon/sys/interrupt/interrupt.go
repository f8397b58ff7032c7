package interrupt

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

const (
	// grace is how long a command has to return by itself.
	grace = 500 * time.Millisecond
	// messageTime bounds the last message, because nobody may be reading the standard error.
	messageTime = 100 * time.Millisecond
)

var (
	// mu guards postponed and cleanups. The goroutine that ends the process never unlocks it, so a
	// command can't return, or begin a step that must complete, during the clean-up.
	mu        sync.Mutex
	postponed int
	cleanups  = map[*func()]bool{}
)

// Context returns a context that SIGINT and SIGTERM cancel. Unless stop is called within the grace period
// after such a signal, the process exits with exitCode. Call stop when the command has returned.
func Context(exitCode int) (ctx context.Context, stop func()) {
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	returned := false // guarded by mu
	context.AfterFunc(ctx, func() {
		for done := false; !done; {
			time.Sleep(grace)
			mu.Lock()
			done = returned
			if !done && postponed == 0 {
				exit(exitCode)
			}
			mu.Unlock()
		}
	})
	return ctx, func() {
		mu.Lock()
		defer mu.Unlock()
		returned = true
		release()
	}
}

func exit(code int) {
	for cleanup := range cleanups {
		(*cleanup)()
	}
	time.AfterFunc(messageTime, func() { os.Exit(code) })
	fmt.Fprintln(os.Stderr, "\ninterrupted, without a result")
	os.Exit(code)
}

// Postpone keeps a signal from ending the process until done is called. The signal still cancels the
// context.
func Postpone() (done func()) {
	mu.Lock()
	defer mu.Unlock()
	postponed++
	return func() {
		mu.Lock()
		defer mu.Unlock()
		postponed--
	}
}

// Cleanup runs f if a signal ends the process before cancel is called. f must be quick, runs while the
// command is still at work, and must not call this package.
func Cleanup(f func()) (cancel func()) {
	mu.Lock()
	defer mu.Unlock()
	cleanups[&f] = true
	return func() {
		mu.Lock()
		defer mu.Unlock()
		delete(cleanups, &f)
	}
}

// Remove is a [Cleanup] that deletes a file or a folder which this process has created.
func Remove(path string) (cancel func()) {
	return Cleanup(func() {
		// The command may still be adding files. Under another name, the folder is out of its reach.
		aside := fmt.Sprintf("%s.interrupted-%d", filepath.Clean(path), os.Getpid())
		if os.Rename(path, aside) != nil {
			aside = path
		}
		if os.RemoveAll(aside) != nil { // A file may have been in the making during the rename.
			_ = os.RemoveAll(aside)
		}
	})
}
