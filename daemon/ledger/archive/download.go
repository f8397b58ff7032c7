package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

const (
	// lookBack is how many records before its base a restore looks for the preceding log object.
	lookBack = 1000
	// An auditor unpacks freeBytes, and beyond that at most largestRatio times the bytes that were
	// downloaded. So a few small objects can't fill the auditor's disk.
	freeBytes    = 64 << 20
	largestRatio = 200
)

// Fetched describes a ledger that was rebuilt from its archive.
type Fetched struct {
	ledger.VerifyResult
	// Base is the size of the base (restore point) that the ledger was rebuilt from, or 0.
	Base uint64
	// Checked is the number of objects whose head the ledger has. Unchecked counts the objects
	// whose head could not be compared, because the base has pruned those records. Neither counts
	// the objects that a restore does not read.
	Checked, Unchecked int
}

// Progress is called with the number of objects that were read so far, and their total.
type Progress func(done, total int)

// Fetch fills the empty folder dir with every record that the archive has, and verifies it against
// the head in each object. progress may be nil. The error is [ErrEmpty] if the archive has no
// records, and a [*RefusedError] if the store denies access or the archive is damaged. Damage is
// also a [*BrokenError]. Any other error is transient.
func (a *Archive) Fetch(ctx context.Context, dir string, progress Progress) (Fetched, error) {
	// Bases are listed first, because a running writer uploads a base after its log objects.
	bases, err := a.store.list(ctx, baseFolder, "")
	if err != nil {
		return Fetched{}, err
	}
	logs, err := a.store.list(ctx, logFolder, "")
	if err != nil {
		return Fetched{}, err
	}
	d := a.newDownload(dir, progress)
	return d.all(ctx, bases, logs)
}

// Restore replaces the ledger in dir by the archived one, which must contain the head known unless
// that is zero. It reads only a base (restore point), the log object before it and those after it,
// and checks the head in each. The restored ledger can prove consistency with known, and with the
// first proveFrom records unless that is 0. See [ledger.Refill] for keepIn and the folder's state
// afterwards. The errors are those of Fetch and of Refill, and leave the folder as it was.
func (a *Archive) Restore(ctx context.Context, dir, keepIn string, known ledger.Head, proveFrom uint64,
) (restored Fetched, err error) {
	if err := a.store.check(ctx); err != nil {
		return Fetched{}, err
	}
	most := uint64(math.MaxUint64)
	if known.Size > 0 { // Whoever knows that head will want a proof from there.
		most = known.Size
	}
	if proveFrom > 0 {
		most = min(most, proveFrom)
	}
	err = ledger.Refill(dir, keepIn, func(work string) error {
		names, err := a.chain(ctx, most)
		if err != nil {
			return err
		}
		d := a.newDownload(work, nil)
		if o := a.logBefore(ctx, names); o != nil {
			d.expect(o)
		}
		restored, err = d.build(ctx, names, known)
		return err
	})
	return restored, err
}

// logBefore returns the newest log object before the base that begins a chain, or nil. A restore
// does not need that object, so one that has expired or can't be read must not keep an agent from
// its position.
func (a *Archive) logBefore(ctx context.Context, chain []string) *object {
	if len(chain) == 0 {
		return nil
	}
	size, err := parseName(baseFolder, chain[0])
	if err != nil {
		return nil
	}
	after := ""
	if size > lookBack {
		after = objectName(logFolder, size-lookBack)
	}
	logs, _ := a.store.list(ctx, logFolder, after)
	i, _ := slices.BinarySearch(logs, objectName(logFolder, size))
	if i == 0 {
		return nil
	}
	o, _ := a.read(ctx, logs[i-1])
	return o
}

// download rebuilds a ledger from objects.
type download struct {
	builder  ledger.Builder
	read     func(ctx context.Context, name string) (*object, error)
	visit    func(*object, *ledger.Record)
	progress Progress
	// bounded applies largestRatio. It is not set for a daemon, which reads only its own objects.
	bounded bool

	result           Fetched
	last             *object           // the last good object of the chain, or nil
	signers          map[string]string // an object outside the chain for each key that signs one
	packed, unpacked int64
}

func (a *Archive) newDownload(dir string, progress Progress) *download {
	return &download{
		builder: ledger.Builder{Dir: dir}, read: a.read, visit: func(*object, *ledger.Record) {},
		progress: progress, bounded: a.key == nil, signers: map[string]string{},
	}
}

// firstBase returns the index of the base from which the most records can be rebuilt, and the name
// of the log object that would follow that base. That is -1 and the first log object, unless that
// object has expired.
func firstBase(bases, logs []string) (index int, next string) {
	index = -1
	next = objectName(logFolder, 0)
	for index+1 < len(bases) && !slices.Contains(logs, next) {
		index++
		next = logFolder + strings.TrimPrefix(bases[index], baseFolder)
	}
	return index, next
}

// all rebuilds as much of the ledger as it can. Of the objects that it does not need for that, it
// checks the heads.
func (d *download) all(ctx context.Context, bases, logs []string) (Fetched, error) {
	chain := logs
	others := bases
	if b, next := firstBase(bases, logs); b >= 0 {
		i, _ := slices.BinarySearch(logs, next)
		chain = slices.Concat(bases[b:b+1], logs[i:])
		others = slices.Concat(bases[:b], bases[b+1:], logs[:i])
	}
	for _, name := range others {
		o, err := d.read(ctx, name)
		if errors.Is(err, fs.ErrNotExist) { // It has expired since the listing.
			d.result.Unchecked++
			continue
		}
		if err != nil {
			return Fetched{}, err
		}
		d.expect(o)
		d.report(len(bases) + len(logs))
	}
	return d.build(ctx, chain, ledger.Head{})
}

// expect requires the ledger to have the head and the key of an object outside the chain.
func (d *download) expect(o *object) {
	d.builder.Expect(o.Head, "stated by "+o.Name)
	d.signers[o.signer] = o.Name
	d.result.Checked++
}

func (d *download) done() int { return d.result.Checked + d.result.Unchecked }

func (d *download) report(total int) {
	if d.progress != nil {
		d.progress(d.done(), total)
	}
}

// build writes the ledger of a chain of objects, and verifies it.
func (d *download) build(ctx context.Context, chain []string, known ledger.Head) (Fetched, error) {
	if len(chain) == 0 {
		return Fetched{}, ErrEmpty
	}
	err := asBroken(d.addAll(ctx, chain))
	switch {
	case errors.As(err, new(*BrokenError)) && d.last == nil:
		return Fetched{}, fmt.Errorf("%w; no good object was read before it", err)
	case errors.As(err, new(*BrokenError)):
		return Fetched{}, fmt.Errorf("%w; the last good object is %s", err, d.last.Name)
	case err != nil:
		return Fetched{}, err
	}
	d.result.VerifyResult, err = ledger.Verify(d.builder.Dir, ledger.VerifyOptions{Known: known})
	if err != nil {
		return Fetched{}, refused("the archived ledger, which ends with %s: %w", d.last.Name, asBroken(err))
	}
	return d.result, nil
}

func (d *download) addAll(ctx context.Context, chain []string) error {
	total := d.done() + len(chain)
	for batch := range slices.Chunk(chain, parallel) {
		objects := make([]*object, len(batch))
		errs := make([]error, len(batch))
		var reading task.Group
		for i, name := range batch {
			reading.Go(func() { objects[i], errs[i] = d.read(ctx, name) })
		}
		reading.Wait()
		for i, o := range objects {
			if errs[i] != nil {
				return errs[i]
			}
			if err := d.add(o); err != nil {
				return err
			}
		}
		d.report(total)
	}
	for signer, name := range d.signers {
		if signer != d.last.signer {
			return anotherSigner(name)
		}
	}
	return d.builder.Finish(d.last.Files)
}

// add adds an object, which must begin where the last one ends, and lead to the head that it
// states.
func (d *download) add(o *object) error {
	next := objectName(logFolder, d.builder.Head().Size)
	if o.Name != next && !o.Base {
		return broken("expected the object %s, found %s in its place", next, o.Name)
	}
	if d.last != nil && o.signer != d.last.signer {
		return anotherSigner(o.Name)
	}
	if err := d.addContent(o); err != nil {
		return fmt.Errorf("%s: %w", o.Name, err)
	}
	if d.builder.Head() != o.Head {
		return broken("%s: expected records that lead to the head that it states, found others", o.Name)
	}
	d.last = o
	d.result.Checked++
	return nil
}

func (d *download) addContent(o *object) error {
	content, err := o.unpack()
	if err != nil {
		return err
	}
	d.packed += int64(len(o.frame))
	d.unpacked += int64(len(content))
	if d.bounded && d.unpacked > freeBytes+largestRatio*d.packed {
		return refused("the archive unpacks to over %d times its size, and could fill the disk", largestRatio)
	}
	if !o.Base {
		return d.builder.Append(content, func(r *ledger.Record) { d.visit(o, r) })
	}
	files, err := untar(content)
	if err != nil {
		return broken("%w", err)
	}
	unchecked, err := d.builder.Begin(files, o.Files)
	d.result.Base = o.Head.Size
	d.result.Checked -= unchecked
	d.result.Unchecked += unchecked
	return err
}

// anotherSigner is the error for a second key or origin. A writer changes neither within one
// archive: see Writer.locate.
func anotherSigner(name string) error {
	return broken("%s: expected the key and the origin of the other objects, found another ledger's", name)
}

// asBroken marks the errors by which package ledger reports damage.
func asBroken(err error) error {
	if errors.As(err, new(*ledger.CorruptionError)) || errors.As(err, new(*ledger.SignatureError)) {
		return broken("%w", err)
	}
	return err
}
