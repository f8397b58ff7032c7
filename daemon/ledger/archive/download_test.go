package archive_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// forked returns a ledger of four records, of which three are archived in an object each. The fork
// has the same key and first record, and 24 other records, of which its bases prune some.
func (w *world) forked() (honest, fork *ledger.Ledger) {
	d := w.start(w.TempDir())
	d.commit(ledger.KindBoot)
	other := w.restored(ledger.Head{})
	other.stop()
	other.age()
	d.commit(ledger.KindStep, ledger.KindOutcome)
	d.stop()
	d.commit(ledger.KindTick)
	return d.ledger, other.ledger
}

func (w *world) upload(o archivetest.Object) {
	w.store.Edit(func(objects map[string][]byte) { objects[prefix+o.Name] = o.Encode(archivetest.Key(agent)) })
}

func isBroken(err error, want string) bool {
	return errors.As(err, new(*archive.BrokenError)) && strings.Contains(err.Error(), want)
}

func TestAppendedObjectCannotChangeTheHistory(t *testing.T) {
	const lastGood = "; the last good object is log/00000000000000000002"
	type object = archivetest.Object
	inWorld(t, func(w *world) {
		honest, fork := w.forked()
		next := func(edit func(*object)) object {
			o := archivetest.Log(honest, 3, 4)
			edit(&o)
			return o
		}
		renamed := archivetest.Base(fork, 25)
		renamed.Name = "base/00000000000000000000"
		for _, c := range []struct {
			name, want string
			object     object
		}{
			{"a base as a log", "a misplaced object" + lastGood, archivetest.Base(fork, 4).At(3)},
			{"a pruned base as a log", "a misplaced object" + lastGood, archivetest.Base(fork, 25).At(3)},
			{"a base before all logs", "a misplaced object", renamed},
			{"a base of the fork", "the ledger was rewritten", archivetest.Base(fork, 3)},
			{"a longer base of the fork", "(stated by ", archivetest.Base(fork, 4)},
			{"records of the fork", "field prev", archivetest.Log(fork, 3, 4)},
			{"records behind a gap", "in its place" + lastGood, archivetest.Log(fork, 9, 10)},
			{"a segment in the header", `0.log"` + lastGood, next(func(o *object) {
				o.Files["00000000000000000000.log"] = archivetest.Log(fork, 0, 4).Content
			})},
			{"a manifest in the header", `"manifest"` + lastGood, next(func(o *object) { o.Files["manifest"] = nil })},
			{"no checkpoint", "a signed note", next(func(o *object) { delete(o.Files, "checkpoint") })},
			{"an old checkpoint", "the stated head", next(func(o *object) { _, o.Files, _ = honest.Signed(3) })},
			{"a false head", "found others" + lastGood, next(func(o *object) { o.Head, o.Files, _ = fork.Signed(4) })},
			{"a false origin", "the ledger's key", next(func(o *object) { o.Origin = "other" })},
			{"a torn tail", "whole records", next(func(o *object) { o.Content = append(o.Content, '{') })},
			{"a zip bomb", "exceed", next(func(o *object) { o.Content = make([]byte, 9<<20) })},
		} {
			w.upload(c.object)
			if _, err := w.fetch(); !isBroken(err, c.want) {
				w.Errorf("%s: expected a fetch to fail with %q, found %v", c.name, c.want, err)
			}
			dir := w.TempDir()
			if err := w.restore(dir, "", ledger.Head{}); !isBroken(err, c.want) {
				w.Errorf("%s: expected a restore to fail with %q, found %v", c.name, c.want, err)
			}
			if files, _ := os.ReadDir(dir); len(files) != 1 {
				w.Errorf("%s: expected only the lock in the folder, found %v", c.name, files)
			}
			w.store.Edit(func(objects map[string][]byte) { delete(objects, prefix+c.object.Name) })
		}
		w.upload(next(func(*object) {}))
		if all, err := w.fetch(); err != nil || all.Checked != 4 {
			w.Errorf("the honest object: expected 4 checked heads, found %+v and %v", all, err)
		}
	})
}

func TestBaseWritesOnlySegmentsAndTheManifest(t *testing.T) {
	inWorld(t, func(w *world) {
		honest, _ := w.forked()
		for _, name := range []string{"../x", "/x", "00000000000000000000/../../x", "ledger.key"} {
			w.upload(archivetest.Base(honest, 3, name))
			if err := w.restore(w.TempDir(), "", ledger.Head{}); !isBroken(err, "the name of a ledger's file") {
				w.Errorf("%s: expected a refusal, found %v", name, err)
			}
		}
	})
}

func TestFetchRefusesASecondKey(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		d.close()
		second := archivetest.Key("second")
		w.must(ledger.UseKey(d.dir, second, func() error { return nil }))
		d = w.startWithout(d.dir)
		d.commit(ledger.KindBoot)
		o := archivetest.Log(d.ledger, 1, 2)
		for want, body := range map[string][]byte{
			"the key and the origin of the other objects": o.Encode(second),
			"the signature of the ledger's key":           o.Encode(archivetest.Key(agent)),
		} {
			w.store.Edit(func(objects map[string][]byte) { objects[logName(1)] = body })
			if _, err := w.fetch(); !isBroken(err, want) {
				w.Errorf("expected %q, found %v", want, err)
			}
		}
	})
}

func TestPrunedBaseLeavesEarlierHeadsUnchecked(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		time.Sleep(6 * time.Second) // This base outlives the log object after it.
		d.age()
		d.stop()
		w.upload(archivetest.Base(d.ledger, 25))
		w.store.Edit(func(objects map[string][]byte) {
			delete(objects, logName(0))
			delete(objects, logName(1))
		})
		if all, err := w.fetch(); err != nil || all.Base != 25 || all.Checked != 4 || all.Unchecked != 3 {
			w.Errorf("expected 4 checked and 3 unchecked heads, found %+v and %v", all, err)
		}
	})
}

func TestRestoreNeedsNoObjectBeforeItsBase(t *testing.T) {
	inWorld(t, func(w *world) {
		honest, _ := w.forked()
		w.upload(archivetest.Base(honest, 3))
		w.store.Edit(func(objects map[string][]byte) { objects[logName(2)] = []byte("damage") })
		w.must(w.restore(w.TempDir(), "", ledger.Head{}))
	})
}

func TestFetchRetriesAFailedRequest(t *testing.T) {
	inWorld(t, func(w *world) {
		w.forked()
		var requests atomic.Int64
		w.handler = http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
			if requests.Add(1) == 4 {
				response.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			w.store.ServeHTTP(response, r)
		})
		_, err := w.fetch()
		w.must(err)
	})
}

func TestFetchStopsAnArchiveThatWouldFillTheDiskLong(t *testing.T) {
	tier.Long(t)
	inWorld(t, func(w *world) {
		dir := w.TempDir()
		w.must(w.open().SignLedger(w.Context(), dir))
		l, _, err := ledger.Open(dir, ledger.Options{})
		w.must(err)
		defer l.Close()
		body := fmt.Appendf(nil, `{"pad":%q}`, strings.Repeat("0", 250_000))
		for from := uint64(0); from < 320; from += 32 {
			for range 32 {
				_, err := l.Commit(ledger.KindBoot, 1, 1, body)
				w.must(err)
			}
			w.upload(archivetest.Log(l, from, from+32))
		}
		if _, err := w.fetch(); !strings.Contains(fmt.Sprint(err), "could fill the disk") || isBroken(err, "") {
			w.Errorf("expected a refusal that blames nobody, found %v", err)
		}
	})
}
