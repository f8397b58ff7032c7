package archive_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

// reject makes the store respond with an error of S3 to each request for which rejected returns true.
func (w *world) reject(status int, code string, rejected func(*http.Request) bool) {
	var mu sync.Mutex
	w.handler = http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
		mu.Lock()
		fails := rejected(r)
		mu.Unlock()
		if !fails {
			w.store.ServeHTTP(response, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body) // A connection in memory has no buffer.
		response.WriteHeader(status)
		fmt.Fprintf(response, "<Error><Code>%s</Code></Error>", code)
	})
}

func isWrite(r *http.Request) bool { return r.Method == http.MethodPut }

// limitWrites allows one write of a name in a second, as Cloudflare R2 does. A rejected write counts too.
func (w *world) limitWrites() {
	last := map[string]time.Time{}
	w.reject(http.StatusTooManyRequests, "TooManyRequests", func(r *http.Request) bool {
		if !isWrite(r) {
			return false
		}
		tooSoon := time.Since(last[r.URL.Path]) <= time.Second
		last[r.URL.Path] = time.Now()
		return tooSoon
	})
}

func TestStoreThatLimitsWritesToOneNameIsCheckedAndRestoredFrom(t *testing.T) {
	inWorld(t, func(w *world) {
		w.limitWrites()
		if _, err := w.open().Check(w.Context()); err != nil {
			w.Fatalf("the first check: expected no error, found %v", err)
		}
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		w.must(d.await())
		d.close()

		// A pod checks that its agent has not moved, and restores the ledger right afterwards.
		_, err := w.open().ContinuedElsewhere(w.Context(), 1, "")
		w.must(err)
		if got := w.restored(d.ledger.Head()).ledger.Head(); got != d.ledger.Head() {
			w.Errorf("expected the head %+v, found %+v", d.ledger.Head(), got)
		}
	})
}

func TestLoserOfARaceLearnsThatFromAStoreThatLimitsWrites(t *testing.T) {
	inWorld(t, func(w *world) {
		w.limitWrites()
		winner := w.start(w.TempDir())
		winner.commit(ledger.KindBoot)
		w.must(winner.await())
		loser := w.restored(ledger.Head{})
		w.must(loser.await())

		winner.commit(ledger.KindStep)
		loser.commit(ledger.KindBoot)
		time.Sleep(2 * time.Second) // A writer that has failed would wait for 5 s.
		if err := loser.Status().Err; !errors.Is(err, archive.ErrSuperseded) {
			w.Errorf("expected the loser to be superseded, found %v", err)
		}
	})
}

func TestRateLimitIsNoProofOfConditionalWrites(t *testing.T) {
	inWorld(t, func(w *world) {
		w.limitWrites()
		w.store.Fail(archivetest.IgnoresConditions)
		if _, err := w.open().Check(w.Context()); !isRefused(err, "ignores conditional writes") {
			w.Errorf("expected a refusal of the store, found %v", err)
		}
	})
}

func TestLastingRateLimitIsAnOutage(t *testing.T) {
	inWorld(t, func(w *world) {
		w.reject(http.StatusTooManyRequests, "TooManyRequests", isWrite)
		begun := time.Now()
		_, err := w.open().Check(w.Context())
		if !strings.Contains(fmt.Sprint(err), "HTTP 429") || isRefused(err, "") || time.Since(begun) > 2*time.Second {
			w.Errorf("expected a transient error within 2 s, found %v after %v", err, time.Since(begun))
		}
	})
}

func TestStoreThatDoesNotImplementARequestIsRefused(t *testing.T) {
	for _, status := range []int{http.StatusNotImplemented, http.StatusBadRequest} {
		inWorld(t, func(w *world) {
			w.reject(status, "NotImplemented", func(r *http.Request) bool {
				return isWrite(r) || r.URL.Query().Has("versioning")
			})
			if err := w.restore(w.TempDir(), "", ledger.Head{}); !isRefused(err, "use another store") {
				w.Errorf("a restore that gets HTTP %d: expected a refusal, found %v", status, err)
			}
			a, err := archive.OpenToRead(credential.Archive{URL: address + "/" + archivetest.Bucket + "/" + prefix})
			w.must(err)
			defer a.Close()
			if _, err := a.Audit(w.Context(), w.TempDir(), func(int, int) {}); !isRefused(err, "use another store") {
				w.Errorf("an audit that gets HTTP %d: expected a refusal, found %v", status, err)
			}
		})
	}
}

func isRefused(err error, text string) bool {
	return errors.As(err, new(*archive.RefusedError)) && strings.Contains(err.Error(), text)
}
