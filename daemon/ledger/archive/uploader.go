package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const (
	// batchTime is how long tick and snapshot records are batched before upload. Other records are
	// uploaded at once.
	batchTime = time.Minute
	// pollTime is the interval between checks for another writer, and between retries.
	pollTime = 5 * time.Second
	// A base (restore point) is uploaded after each start, and then every objectsPerBase objects or
	// baseTime.
	objectsPerBase = 1000
	baseTime       = 24 * time.Hour
	// baseGrace is how long uploads of a base (restore point) may fail before Status reports an
	// error.
	baseGrace = time.Hour
)

// ErrSuperseded reports that another holder of the key has continued the archive.
var ErrSuperseded = errors.New("another daemon has continued this ledger's archive")

// ErrOvertaken is an ErrSuperseded by a daemon with the same Lease, as in a failover.
var ErrOvertaken = fmt.Errorf("%w under the same Lease", ErrSuperseded)

var errNotReached = errors.New("the archive's store has not responded yet")

// Status is how far a Writer has come.
type Status struct {
	// Head is the archived head, without its epoch. It is zero until the store has responded.
	Head ledger.Head
	// Pending is the number of records after it, and Since when the oldest of them began to wait.
	Pending uint64
	Since   time.Time
	// Err is why the last attempt failed, or why uploads of a restore point keep failing, or nil.
	Err error
}

// Writer copies an open ledger to its archive. It is safe for concurrent use. Only Run, Await and
// AwaitFirstAttempt block.
type Writer struct {
	// Lease returns the current UID of the daemon's Lease. The default returns "". Set it before Run.
	Lease func() string

	secret credential.Dir
	agent  string
	ledger *ledger.Ledger
	log    logr.Logger
	wake   chan struct{}

	// Only Run uses these fields.
	archive   *Archive
	located   bool // the archive was listed, and no request has failed since
	baseAt    time.Time
	objects   int    // since the last base
	baseTried uint64 // the size of the last base that was attempted
	// baseFailed is when uploads of a base (the object from which a restore starts) began to fail,
	// or zero. baseErr is set once they have failed for baseGrace.
	baseFailed time.Time
	baseErr    error
	// refusal is the last RefusedError, until an attempt succeeds or the Secret changes.
	refusal error

	mu      sync.Mutex
	status  Status
	urgent  uint64        // this many records must not wait
	changed chan struct{} // closed and replaced when status changes
}

// NewWriter returns a writer to the archive that a Secret names for an agent. It reads the Secret
// before each attempt, so a corrected one needs no restart.
func NewWriter(secret credential.Dir, agent string, l *ledger.Ledger, log logr.Logger) *Writer {
	return &Writer{
		Lease:  func() string { return "" },
		secret: secret, agent: agent, ledger: l, log: log, wake: make(chan struct{}, 1),
		status: Status{Err: errNotReached, Since: time.Now()}, urgent: l.Head().Size, changed: make(chan struct{}),
	}
}

// Status returns the writer's progress.
func (w *Writer) Status() Status {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := w.status
	s.Pending = w.ledger.Head().Size - s.Head.Size
	if s.Pending == 0 {
		s.Since = time.Time{}
	}
	return s
}

// Committed tells the writer that the ledger has a new record.
func (w *Writer) Committed(kind ledger.Kind, seq uint64) {
	w.mu.Lock()
	if seq == w.status.Head.Size {
		w.status.Since = time.Now()
	}
	w.mu.Unlock()
	if kind != ledger.KindTick && kind != ledger.KindSnapshot {
		w.hurry(seq + 1)
	}
}

func (w *Writer) hurry(size uint64) {
	w.mu.Lock()
	w.urgent = max(w.urgent, size)
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Await requests an immediate upload of the first size records, and returns nil once they are
// archived. It returns [ErrSuperseded] without waiting, and any other error of the store when ctx
// ends.
func (w *Writer) Await(ctx context.Context, size uint64) error {
	w.hurry(size)
	s := w.wait(ctx, func(s Status) bool { return s.Head.Size >= size || errors.Is(s.Err, ErrSuperseded) })
	if s.Head.Size >= size && !errors.Is(s.Err, ErrSuperseded) {
		return nil
	}
	return cmp.Or(s.Err, errNotReached)
}

// AwaitFirstAttempt returns once the store has responded or failed for the first time, or ctx ends.
func (w *Writer) AwaitFirstAttempt(ctx context.Context) {
	w.wait(ctx, func(s Status) bool { return !errors.Is(s.Err, errNotReached) })
}

func (w *Writer) wait(ctx context.Context, done func(Status) bool) Status {
	for {
		w.mu.Lock()
		s := w.status
		changed := w.changed
		w.mu.Unlock()
		if done(s) || ctx.Err() != nil {
			return s
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

func (w *Writer) update(change func(*Status)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change(&w.status)
	close(w.changed)
	w.changed = make(chan struct{})
}

// Run archives until ctx is done, and then returns nil. It returns [ErrSuperseded] once it has found
// another writer's object.
func (w *Writer) Run(ctx context.Context) error {
	defer w.closeArchive()
	for idle := false; ; {
		err := w.attempt(ctx, idle)
		if ctx.Err() != nil {
			return nil
		}
		w.report(cmp.Or(w.keepRefusal(err), w.baseErr))
		if errors.Is(err, ErrSuperseded) {
			return err
		}
		// After an error, find the archive's end again. Another writer may have continued it
		// meanwhile. If a lifecycle rule deleted that writer's first object, our next write would
		// not conflict.
		w.located = w.located && err == nil
		select {
		case <-ctx.Done():
			return nil
		case <-w.wake:
			idle = false
		case <-time.After(pollTime):
			idle = true
		}
	}
}

func (w *Writer) closeArchive() {
	if w.archive != nil {
		w.archive.Close()
		w.archive = nil
	}
}

// keepRefusal returns the error of an attempt. An outage of the store does not show that an earlier
// refusal has ended, so that refusal is returned in its place.
func (w *Writer) keepRefusal(err error) error {
	switch {
	case errors.As(err, new(*RefusedError)):
		w.refusal = err
	case err == nil, errors.Is(err, ErrSuperseded):
		w.refusal = nil
	}
	return cmp.Or(w.refusal, err)
}

// report publishes the result of an attempt, and logs when an outage begins or ends.
func (w *Writer) report(err error) {
	before := w.Status().Err
	w.update(func(s *Status) { s.Err = err })
	failed := before != nil && !errors.Is(before, errNotReached)
	switch {
	case err != nil && !failed:
		w.log.Error(err, "the ledger is not being archived; buys are denied until it is")
	case err == nil && failed:
		w.log.Info("the ledger is being archived again")
	}
}

// attempt uploads the records that are due, or else checks for another writer. A base (restore
// point) is large, and buys wait for uploads, so it is uploaded when the writer is idle. A busy
// writer uploads one after objectsPerBase objects.
func (w *Writer) attempt(ctx context.Context, idle bool) error {
	if err := w.locate(ctx); err != nil {
		return err
	}
	s := w.Status()
	w.mu.Lock()
	due := w.urgent > s.Head.Size || s.Pending > 0 && time.Since(s.Since) >= batchTime-pollTime
	w.mu.Unlock()
	if !due {
		if err := w.follow(ctx, objectName(logFolder, s.Head.Size)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for size := s.Head.Size + s.Pending; due && w.Status().Head.Size < size; {
		if err := w.writeLog(ctx); err != nil {
			return err
		}
	}
	baseDue := w.objects > 0 && (w.baseAt.IsZero() || time.Since(w.baseAt) >= baseTime)
	if idle && baseDue || w.objects >= objectsPerBase {
		w.writeBase(ctx)
	}
	return nil
}

// locate reads the Secret. Unless that is unchanged and the last attempt succeeded, it checks the store
// and finds the end of the archive.
func (w *Writer) locate(ctx context.Context) error {
	secret, err := w.secret.Archive()
	if err != nil {
		w.closeArchive()
		return &RefusedError{err}
	}
	if w.archive == nil || w.archive.secret.Reveal() != secret.Reveal() {
		w.closeArchive()
		w.refusal = nil
		w.located = false
		if w.archive, err = open(secret, w.agent); err != nil {
			return err
		}
	}
	if w.located {
		return nil
	}
	newest, objects, err := w.archive.newest(ctx)
	switch {
	case errors.Is(err, errAnotherKey):
		return fmt.Errorf("%w, or also give the url a new prefix. Until then no restore works", err)
	case err != nil:
		return err
	case !w.ledger.SignsWith(w.archive.key):
		return refused("the ledger is signed by another key than the Secret's ledger-key: " +
			"restart the daemon to change to it")
	}
	w.located = true
	w.objects = objects
	if newest == nil {
		w.advance(ledger.Head{}, w.Status().Since)
		return nil
	}
	return w.recognize(newest)
}

// follow reads an object that this writer may not have written, and accepts it if it matches the
// ledger.
func (w *Writer) follow(ctx context.Context, name string) error {
	o, err := w.archive.read(ctx, name)
	if err != nil {
		return err
	}
	return w.recognize(o)
}

// recognize accepts an object as the end of the archive if its head matches the local ledger. Such
// an object is our own, from an earlier run or from a request whose response was lost.
func (w *Writer) recognize(o *object) error {
	if err := o.checkOrigin(w.ledger.Origin()); err != nil {
		return err
	}
	superseded := fmt.Errorf("%w, in %s", ErrSuperseded, o.Name)
	if o.Lease != "" && o.Lease == w.Lease() {
		superseded = fmt.Errorf("%w, in %s", ErrOvertaken, o.Name)
	}
	if o.Head.Size > w.ledger.Head().Size {
		return superseded
	}
	own, _, err := w.ledger.Signed(o.Head.Size)
	if err != nil {
		return fmt.Errorf("comparing %s with the ledger: %w", o.Name, err)
	}
	if own != o.Head {
		return superseded
	}
	w.advance(own, w.Status().Since)
	return nil
}

// advance sets the archived head. The records after it count as waiting since that time.
func (w *Writer) advance(head ledger.Head, since time.Time) {
	w.update(func(s *Status) {
		s.Head = head
		s.Since = since
	})
}

// writeLog writes the next object.
func (w *Writer) writeLog(ctx context.Context) (err error) {
	s := w.Status()
	read := time.Now()
	size := s.Head.Size + s.Pending
	h := header{Name: objectName(logFolder, s.Head.Size)}
	h.Base = s.Head.Size == 0 && w.ledger.HasPruned()
	next := size
	var content []byte
	if h.Base {
		content, err = w.base(size)
	} else {
		content, next, err = w.ledger.Lines(s.Head.Size, size, ledger.DefaultSegmentBytes)
	}
	if err != nil {
		return err
	}
	head, err := w.create(ctx, h, next, content)
	if errors.Is(err, fs.ErrExist) {
		return w.follow(ctx, h.Name)
	}
	if err != nil {
		return err
	}
	w.objects++
	if next < size {
		read = s.Since
	}
	w.advance(head, read)
	return nil
}

// writeBase uploads a base (restore point) at the archived head. A failure is retried after the
// next log object. Without a base, a restore needs every log object, and a lifecycle rule may
// delete old ones. So a lasting failure is an error.
func (w *Writer) writeBase(ctx context.Context) {
	size := w.Status().Head.Size
	if size == w.baseTried {
		return
	}
	content, err := w.base(size)
	if errors.Is(err, ledger.ErrBusy) {
		return
	}
	w.baseTried = size
	if err == nil {
		_, err = w.create(ctx, header{Name: objectName(baseFolder, size), Base: true}, size, content)
	}
	if err != nil && !errors.Is(err, fs.ErrExist) {
		w.log.Error(err, "a base of the archive was not written")
		if w.baseFailed.IsZero() {
			w.baseFailed = time.Now()
		} else if time.Since(w.baseFailed) >= baseGrace {
			w.baseErr = fmt.Errorf("no base could be written for an hour, and a restore will need one: %w", err)
		}
		return
	}
	w.baseFailed = time.Time{}
	w.baseErr = nil
	w.objects = 0
	w.baseAt = time.Now()
}

func (w *Writer) base(size uint64) ([]byte, error) {
	files, err := w.ledger.Base(size)
	if err != nil {
		return nil, err
	}
	return toTar(files)
}

// create signs and writes an object that ends after size records, and returns that head.
func (w *Writer) create(ctx context.Context, h header, size uint64, content []byte) (_ ledger.Head, err error) {
	h.Lease = w.Lease()
	h.Origin = w.ledger.Origin()
	h.Head, h.Files, err = w.ledger.Signed(size)
	if err != nil {
		return ledger.Head{}, err
	}
	body, err := encode(w.archive.key, h, content)
	if err != nil {
		return ledger.Head{}, err
	}
	return h.Head, w.archive.store.create(ctx, h.Name, body)
}
