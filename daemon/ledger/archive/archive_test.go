package archive_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	agent   = "eth/live-ETH-USD"
	address = "http://localhost"
	prefix  = "prod/" + agent + "/"
)

// world is a store in memory, on virtual time.
type world struct {
	*testing.T
	store  archivetest.Store
	secret credential.Dir
	// handler gets every request. It is the store, unless a test replaces it before the first.
	handler http.Handler
}

// pipes is a listener whose connections are in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if conn, open := <-p; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error   { close(p); return nil }
func (p pipes) Addr() net.Addr { return &net.TCPAddr{} }

func inWorld(t *testing.T, test func(*world)) {
	t.Helper()
	// Two collections empty the ledger's pools of compressors, whose channels belong to the last test.
	runtime.GC()
	runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, secret: credential.Dir(t.TempDir())}
		w.must(archivetest.WriteSecret(string(w.secret), address))
		listener := make(pipes)
		w.handler = &w.store
		serve := func(response http.ResponseWriter, r *http.Request) { w.handler.ServeHTTP(response, r) }
		server := &http.Server{Handler: http.HandlerFunc(serve), ReadHeaderTimeout: time.Minute}
		go server.Serve(listener)
		dial := httpx.Dial
		httpx.Dial = func(context.Context, string, string) (net.Conn, error) {
			client, served := net.Pipe()
			listener <- served
			return client, nil
		}
		t.Cleanup(func() {
			synctest.Wait() // A client may still be opening a connection that it no longer needs.
			httpx.Dial = dial
			w.must(server.Close())
		})
		test(w)
	})
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) setSecret(key, value string) {
	w.must(os.WriteFile(string(w.secret.File(key)), []byte(value), 0o600))
}

func (w *world) open() *archive.Archive {
	a, err := archive.Open(w.secret, agent)
	w.must(err)
	w.Cleanup(a.Close)
	return a
}

// daemon is a ledger with a running writer.
type daemon struct {
	*world
	*archive.Writer
	dir    string
	ledger *ledger.Ledger
	stop   func()
}

func (w *world) start(dir string) *daemon {
	w.must(w.open().SignLedger(w.Context(), dir))
	d := w.startWithout(dir)
	d.attach()
	return d
}

// startWithout opens a ledger that has no archive yet.
func (w *world) startWithout(dir string) *daemon {
	l, _, err := ledger.Open(dir, ledger.Options{SegmentBytes: 4 << 10})
	w.must(err)
	d := &daemon{world: w, dir: dir, ledger: l, stop: func() {}}
	w.Cleanup(d.close)
	return d
}

func (d *daemon) attach() {
	d.Writer = archive.NewWriter(d.secret, agent, d.ledger, logr.Discard())
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = d.Run(ctx) // Status has the error.
	}()
	d.stop = func() {
		cancel()
		<-done
	}
	synctest.Wait()
}

func (d *daemon) close() {
	d.stop()
	d.must(d.ledger.Close())
}

// commit adds a record that names this daemon, and lets the writer act.
func (d *daemon) commit(kinds ...ledger.Kind) {
	for _, kind := range kinds {
		r, err := d.ledger.Commit(kind, 1, 1, fmt.Appendf(nil, `{"by":%q,"pad":"%0800d"}`, d.dir, 0))
		d.must(err)
		if d.Writer != nil {
			d.Committed(kind, r.Seq)
		}
		synctest.Wait()
	}
}

func (d *daemon) await() error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	return d.Await(ctx, d.ledger.Head().Size)
}

// age adds several segments with snapshots.
func (d *daemon) age() {
	for range 6 {
		d.commit(ledger.KindTick, ledger.KindTick, ledger.KindSnapshot, ledger.KindOutcome)
	}
}

func (w *world) restore(dir, keepIn string, known ledger.Head) error {
	_, err := w.open().Restore(w.Context(), dir, keepIn, known, 0)
	return err
}

func (w *world) restored(known ledger.Head) *daemon {
	dir := w.TempDir()
	w.must(w.restore(dir, "", known))
	return w.start(dir)
}

func (w *world) fetch() (archive.Fetched, error) {
	a, err := archive.OpenToRead(credential.Archive{URL: address + "/" + archivetest.Bucket + "/" + prefix})
	w.must(err)
	defer a.Close()
	return a.Fetch(w.Context(), w.TempDir(), nil)
}

func logName(n int) string { return fmt.Sprintf("%slog/%020d", prefix, n) }

func TestTicksWaitUpToAMinuteAndOtherRecordsGoAtOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot, ledger.KindTick, ledger.KindSnapshot)
		begun := time.Now()
		time.Sleep(54 * time.Second)
		if s := d.Status(); s.Head.Size != 1 || s.Pending != 2 || !s.Since.Equal(begun) || s.Err != nil {
			w.Errorf("after 54 s: expected one archived record and two that wait, found %+v", s)
		}
		time.Sleep(6 * time.Second)
		if s := d.Status(); s.Head.Size != 3 || s.Pending != 0 || !s.Since.IsZero() {
			w.Errorf("after 60 s: expected three archived records, found %+v", s)
		}
		d.commit(ledger.KindTick, ledger.KindCommand)
		if s := d.Status(); s.Head.Root != d.ledger.Head().Root {
			w.Errorf("after a command: expected the ledger's head, found %+v", s)
		}
	})
}

func TestRestoreReadsTheNewestBaseThatTheKnownHeadCovers(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		early := d.ledger.Head()
		d.age()
		time.Sleep(6 * time.Second)
		d.age()
		d.close()
		head := d.ledger.Head()
		for known, fromBase := range map[ledger.Head]bool{{}: true, head: true, early: false} {
			r := w.restored(known)
			if r.ledger.Head() != head || r.ledger.Origin() != d.ledger.Origin() || r.ledger.HasPruned() != fromBase {
				w.Errorf("knowing %d records: expected %+v, from a base: %t, found %+v and %t",
					known.Size, head, fromBase, r.ledger.Head(), r.ledger.HasPruned())
			}
			if _, err := r.ledger.Attest(head.Size, known.Size); err != nil || !ledger.Provisional(r.dir) {
				w.Errorf("knowing %d records: expected a provisional ledger and a proof, found %v", known.Size, err)
			}
			r.close()
		}
		if all, err := w.fetch(); err != nil || all.Head != head || all.Pruned != 0 || all.Unsigned != 0 {
			w.Errorf("expected an auditor to get every record, signed, found %+v and %v", all, err)
		}
	})
}

func TestArchiveOutlivesItsLifecycleRule(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		time.Sleep(6 * time.Second)
		d.age()
		expired := w.store.Names("")
		d.stop()
		d.attach() // A start writes a base.
		d.commit(ledger.KindBoot)
		time.Sleep(6 * time.Second)
		d.commit(ledger.KindOutcome)
		w.store.Edit(func(objects map[string][]byte) {
			for _, name := range expired {
				delete(objects, name)
			}
		})
		if all, err := w.fetch(); err != nil || all.Head != d.ledger.Head() || all.Pruned == 0 {
			w.Errorf("expected the ledger from its oldest base on, found %+v and %v", all, err)
		}
	})
}

// A lifecycle rule deletes the first logs, and no restore works without a base after them.
func TestBasesThatFailForAnHourAreAnError(t *testing.T) {
	inWorld(t, func(w *world) {
		w.store.Fail(archivetest.RejectsBases)
		d := w.start(w.TempDir())
		after := func(wait time.Duration) archive.Status {
			time.Sleep(wait)
			d.commit(ledger.KindBoot)
			time.Sleep(11 * time.Second)
			return d.Status()
		}
		if s := after(0); s.Err != nil {
			w.Errorf("after one failure: expected no error, found %v", s.Err)
		}
		if s := after(59 * time.Minute); s.Err != nil {
			w.Errorf("after 59 minutes: expected no error, found %v", s.Err)
		}
		if s := after(time.Minute); !strings.Contains(fmt.Sprint(s.Err), "no base") || s.Pending != 0 {
			w.Errorf("after an hour: expected an error, and every record archived, found %+v", s)
		}
		w.store.Fail(archivetest.None)
		if s := after(0); s.Err != nil || len(w.store.Names("/base/")) != 1 {
			w.Errorf("expected a base and no error, found %v and %v", w.store.Names("/base/"), s.Err)
		}
	})
}

func TestWriterThatIsNeverIdleWritesABaseLong(t *testing.T) {
	tier.Long(t)
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		for range 1100 {
			d.commit(ledger.KindOutcome)
		}
		if bases := w.store.Names("/base/"); len(bases) != 1 {
			w.Errorf("expected one base, found %v", bases)
		}
	})
}

func TestPrunedLedgerWithItsOwnKeyGetsAnArchive(t *testing.T) {
	inWorld(t, func(w *world) {
		old := w.startWithout(w.TempDir())
		old.commit(ledger.KindBoot)
		old.age()
		head := old.ledger.Head()
		anchor := ledger.Checkpoint{Origin: old.ledger.Origin(), Size: head.Size, Root: head.Root}
		_, err := old.ledger.Prune(w.Context(), ledger.PruneOptions{BeforeMS: math.MaxInt64, Anchor: anchor})
		w.must(err)
		old.close()
		d := w.start(old.dir)
		d.commit(ledger.KindBoot)
		w.must(d.await())
		r := w.restored(head)
		a, err := r.ledger.Attest(head.Size+1, head.Size)
		if err != nil || a.Root != d.ledger.Head().Root || a.Rotation == "" || !r.ledger.HasPruned() {
			w.Errorf("expected the same head, and the old key's signature for the new one, found %+v and %v", a, err)
		}
	})
}

func TestOfTwoWritersOnlyOneContinues(t *testing.T) {
	inWorld(t, func(w *world) {
		old := w.start(w.TempDir())
		old.commit(ledger.KindBoot, ledger.KindTick)
		successor := w.restored(ledger.Head{})
		successor.commit(ledger.KindBoot)
		w.must(successor.await())
		time.Sleep(5*time.Second + 1)
		if err := old.Status().Err; !errors.Is(err, archive.ErrSuperseded) {
			w.Errorf("expected the old writer to learn of its successor within 5 s, found %v", err)
		}
		if err := old.Await(w.Context(), 1); !errors.Is(err, archive.ErrSuperseded) {
			w.Errorf("expected no record to count as archived any more, found %v", err)
		}

		late := w.restored(ledger.Head{})
		successor.commit(ledger.KindStep)
		late.commit(ledger.KindBoot)
		if err := late.await(); !errors.Is(err, archive.ErrSuperseded) || successor.await() != nil {
			w.Errorf("expected a stale restore to lose, found %v", err)
		}
	})
}

func TestSecondNewLedgerIsNotArchived(t *testing.T) {
	inWorld(t, func(w *world) {
		first := w.start(w.TempDir())
		second := w.start(w.TempDir())
		first.commit(ledger.KindBoot)
		second.commit(ledger.KindBoot)
		if err := second.await(); !strings.Contains(fmt.Sprint(err), "expected this ledger") || first.await() != nil {
			w.Errorf("expected only the first to be archived, found %v", err)
		}
	})
}

func TestWriterCatchesUpAfterAFault(t *testing.T) {
	for want, fault := range map[string]archivetest.Fault{
		"HTTP 503": archivetest.Down, "did not respond in time": archivetest.Hangs,
		"ignores conditional writes": archivetest.IgnoresConditions, "list lacks": archivetest.EmptyLists,
		"HTTP 500": archivetest.LosesResponses,
	} {
		t.Run(want, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.store.Fail(fault)
				d := w.start(w.TempDir())
				d.AwaitFirstAttempt(w.Context())
				if err := d.Status().Err; !strings.Contains(fmt.Sprint(err), want) {
					w.Errorf("expected the error %q, found %v", want, err)
				}
				d.commit(ledger.KindBoot, ledger.KindStep)
				if logs := w.store.Names("log/"); len(logs) > 0 && fault != archivetest.LosesResponses {
					w.Errorf("expected no records in the store, found %v", logs)
				}
				w.store.Fail(archivetest.None)
				w.must(d.await())
				if all, err := w.fetch(); err != nil || all.Head != d.ledger.Head() {
					w.Errorf("expected every record, found %+v and %v", all, err)
				}
			})
		})
	}
}

func TestOnlyMoreRecordsOfAnotherLeaseCountAsAMove(t *testing.T) {
	inWorld(t, func(w *world) {
		moved := func(size uint64, lease string) bool {
			is, err := w.open().ContinuedElsewhere(w.Context(), size, lease)
			w.must(err)
			return is
		}
		empty := moved(0, "here")
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		w.must(d.await())
		got := []bool{empty, moved(0, "here"), moved(1, "here"), moved(0, "")}
		if want := []bool{false, true, false, false}; !slices.Equal(got, want) {
			w.Errorf("empty, continued, not continued, and by the same Lease: expected %v, found %v", want, got)
		}
	})
}

func TestLedgerKeyChangesOnlyWithANewPrefix(t *testing.T) {
	inWorld(t, func(w *world) {
		const newKey = "0b5c97a2e41f68d3c70a9e25b8146fd3"
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot)
		_, err := d.ledger.Checkpoint()
		w.must(errors.Join(err, d.await()))
		d.close()

		w.setSecret(credential.LedgerKey, newKey)
		if err := w.open().SignLedger(w.Context(), d.dir); err == nil {
			w.Error("expected the ledger to keep its key, found a rotation")
		}
		d = w.startWithout(d.dir)
		d.attach()
		d.commit(ledger.KindBoot)
		if err := d.await(); !strings.Contains(fmt.Sprint(err), "set it back, or also give the url a new prefix") {
			w.Errorf("expected both remedies, found %v", err)
		}
		w.must(archivetest.WriteSecret(string(w.secret), address))
		w.must(d.await())
		d.close()

		w.setSecret(credential.LedgerKey, newKey)
		w.setSecret(credential.ArchiveURL, address+"/"+archivetest.Bucket+"/next")
		w.must(w.start(d.dir).await())
	})
}

func TestCorrectedSecretNeedsNoRestart(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		w.setSecret(credential.ArchiveURL, address+"/typo/prod")
		d.commit(ledger.KindBoot)
		if err := d.await(); !strings.Contains(fmt.Sprint(err), "the bucket does not exist") {
			w.Errorf("expected a missing bucket, found %v", err)
		}
		w.must(archivetest.WriteSecret(string(w.secret), address))
		w.setSecret(credential.LedgerKey, "0b5c97a2e41f68d3c70a9e25b8146fd3")
		if err := d.await(); !strings.Contains(fmt.Sprint(err), "signed by another key") {
			w.Errorf("expected another key, found %v", err)
		}
		w.must(archivetest.WriteSecret(string(w.secret), address))
		w.must(d.await())
	})
}

func TestRefusalOutlastsAnOutageUntilTheSecretChanges(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		expect := func(want string) {
			if err := d.await(); !strings.Contains(fmt.Sprint(err), want) {
				w.Errorf("expected the error %q, found %v", want, err)
			}
		}
		w.setSecret(credential.ArchiveURL, address+"/typo/prod")
		d.commit(ledger.KindBoot)
		expect("the bucket does not exist")
		w.store.Fail(archivetest.Down)
		expect("the bucket does not exist")
		w.must(archivetest.WriteSecret(string(w.secret), address))
		expect("HTTP 503")
	})
}

// TestBadArchiveIsRefusedAndNothingIsOverwritten checks that a truncated, reordered, edited or
// foreign archive is refused.
func TestBadArchiveIsRefusedAndNothingIsOverwritten(t *testing.T) {
	edit := func(change func(objects map[string][]byte)) func(*world) {
		return func(w *world) { w.store.Edit(change) }
	}
	flip := func(at func(length int) int) func(*world) {
		return edit(func(o map[string][]byte) { o[logName(1)][at(len(o[logName(1)]))] ^= 1 })
	}
	for _, c := range []struct {
		name, want string
		spoil      func(*world)
	}{
		{"truncated", "truncated or rolled back", edit(func(o map[string][]byte) { delete(o, logName(2)) })},
		{"a gap", "expected the object log/00000000000000000001", edit(func(o map[string][]byte) {
			delete(o, logName(1))
		})},
		{"no beginning", "expected the object log/00000000000000000000", edit(func(o map[string][]byte) {
			delete(o, logName(0))
		})},
		{"reordered", "expected the object of that name", edit(func(o map[string][]byte) {
			o[logName(1)], o[logName(2)] = o[logName(2)], o[logName(1)]
		})},
		{"an edited header", "expected the signature", flip(func(int) int { return 100 })},
		{"edited content", "expected the content that was signed", flip(func(n int) int { return n - 10 })},
		{"junk", "expected an object of an archive", edit(func(o map[string][]byte) { o[logName(3)] = []byte("x") })},
		{"another key", "expected the signature", func(w *world) {
			w.setSecret(credential.LedgerKey, "0b5c97a2e41f68d3c70a9e25b8146fd3")
		}},
		{"another ledger", "the ledger was rewritten", func(w *world) {
			w.store.Edit(func(o map[string][]byte) { clear(o) })
			other := w.start(w.TempDir())
			other.commit(ledger.KindBoot, ledger.KindStep, ledger.KindOutcome)
			other.close()
		}},
		{"no bucket", "the bucket does not exist", func(w *world) {
			w.setSecret(credential.ArchiveURL, address+"/typo/prod")
		}},
		{"a huge page", "expected a page of at most 4 MiB", edit(func(o map[string][]byte) {
			o[prefix+"log/"+strings.Repeat("x", 4<<20)] = nil
		})},
		{"a huge list", "expected at most 8 MiB of names", edit(func(o map[string][]byte) {
			for i := range 150 { // three pages, each of which ends with a short name for its token
				o[logName(i+3)+strings.Repeat("x", min(49-i%50, 1)<<16)] = nil
			}
		})},
		{"a proxy's page", "list lacks", func(w *world) { w.store.Fail(archivetest.EmptyLists) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				d := w.start(w.TempDir())
				d.commit(ledger.KindBoot, ledger.KindStep, ledger.KindOutcome)
				d.close()
				c.spoil(w)
				segment := filepath.Join(d.dir, "00000000000000000000.log")
				before, err := os.ReadFile(segment)
				w.must(err)
				err = w.restore(d.dir, "damaged", d.ledger.Head())
				if !errors.As(err, new(*archive.RefusedError)) || !strings.Contains(err.Error(), c.want) {
					w.Errorf("expected a refusal with %q, found %v", c.want, err)
				}
				if after, _ := os.ReadFile(segment); !bytes.Equal(before, after) || ledger.Provisional(d.dir) {
					w.Error("expected the folder as it was, found it changed")
				}
			})
		})
	}
}

func TestRestoreKeepsTheDamagedFilesAndSparesAnOpenLedger(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		if err := w.restore(w.TempDir(), "", ledger.Head{}); !errors.Is(err, archive.ErrEmpty) {
			w.Errorf("expected an empty archive, found %v", err)
		}
		d.commit(ledger.KindBoot)
		err := w.restore(d.dir, "", ledger.Head{})
		if !errors.As(err, new(*ledger.LockedError)) {
			w.Errorf("expected a locked ledger, found %v", err)
		}
		d.close()
		const name = "00000000000000000000.log"
		w.must(os.WriteFile(filepath.Join(d.dir, name), []byte("damage\n"), 0o600))
		w.must(w.restore(d.dir, "damaged", ledger.Head{}))
		w.must(ledger.Confirm(d.dir))
		kept, _ := os.ReadFile(filepath.Join(d.dir, "damaged", name))
		if again := w.start(d.dir); string(kept) != "damage\n" || again.ledger.Head() != d.ledger.Head() {
			w.Errorf("expected the same head and the damaged file, found %+v and %q", again.ledger.Head(), kept)
		}
	})
}

func TestRecordThatTheFolderLacksIsNotArchived(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.commit(ledger.KindBoot, ledger.KindTick)
		segment := filepath.Join(d.dir, "00000000000000000000.log")
		lines, err := os.ReadFile(segment)
		w.must(err)
		lines[len(lines)-5] = '1'
		w.must(os.WriteFile(segment, lines, 0o600))
		if err := d.await(); !strings.Contains(fmt.Sprint(err), "as it was committed") {
			w.Errorf("expected an edited record to be found, found %v", err)
		}
	})
}
