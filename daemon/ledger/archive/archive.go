package archive

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// ErrEmpty reports that the archive has no record.
var ErrEmpty = errors.New("the archive has no records")

var errAnotherKey = errors.New("expected the signature of this agent's ledger-key, found another: " +
	"if the Secret's ledger-key has changed, set it back")

// Archive is one agent's part of a store. Close it when done.
type Archive struct {
	store  *store
	secret credential.Hidden[credential.Archive]
	// key is nil for an auditor, who verifies each object with the key that it names.
	key ed25519.PrivateKey
}

// Open returns the archive that a Secret names for an agent, such as eth/live-ETH-USD. It makes no
// request. It returns a [*RefusedError] if the Secret is unreadable or invalid, or if its cloud
// role is not set up.
func Open(dir credential.Dir, agent string) (*Archive, error) {
	secret, err := dir.Archive()
	if err != nil {
		return nil, &RefusedError{err}
	}
	return open(secret, agent)
}

func open(secret credential.Hidden[credential.Archive], agent string) (*Archive, error) {
	values := secret.Reveal()
	seed, err := hkdf.Key(sha256.New, []byte(values.LedgerKey), nil, "taudaemon ledger key "+agent, ed25519.SeedSize)
	if err != nil {
		return nil, &RefusedError{err}
	}
	s, err := newStore(values, agent, 1) // A daemon retries after it has listed the archive again.
	if err != nil {
		return nil, err
	}
	return &Archive{store: s, secret: secret, key: ed25519.NewKeyFromSeed(seed)}, nil
}

// Try returns why the archive that a Secret names for an agent does not answer one listing. It
// writes nothing. It uses no cloud role either, so a store that needs one must only be reachable. A
// wrong Secret or a missing bucket is a [*RefusedError].
func Try(ctx context.Context, dir credential.Dir, agent string) error {
	secret, err := dir.Archive()
	if err != nil {
		return &RefusedError{err}
	}
	if values := secret.Reveal(); values.UseRole {
		address, err := credential.ParseArchiveURL(values.URL)
		if err != nil {
			return &RefusedError{err}
		}
		_, err = httpx.Reach(ctx, address.String())
		return err
	}
	a, err := open(secret, agent)
	if err != nil {
		return err
	}
	defer a.Close()
	_, err = a.store.list(ctx, probeName, "")
	return err
}

// OpenToRead returns the archive at a URL that ends with the agent's path. It needs no LedgerKey, and
// only [Archive.Fetch], [Archive.FetchSince] and [Archive.Audit] may be called. It returns a
// [*RefusedError] if the URL is malformed, or if the cloud role is not set up.
func OpenToRead(at credential.Archive) (*Archive, error) {
	s, err := newStore(at, "", 4) // One failure among thousands of requests must not end a download.
	if err != nil {
		return nil, err
	}
	s.largestList = math.MaxInt // An auditor lists every log, and guards no position.
	return &Archive{store: s}, nil
}

// FromEnvironment returns the argument of [OpenToRead] for a URL, with the region and the keys in the usual
// environment variables of AWS.
func FromEnvironment(url string) credential.Archive {
	return credential.Archive{
		URL:             url,
		Region:          cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
		AccessKeyID:     os.Getenv("AWS_ACCESS_KEY_ID"),
		SecretAccessKey: os.Getenv("AWS_SECRET_ACCESS_KEY"),
		SessionToken:    os.Getenv("AWS_SESSION_TOKEN"),
	}
}

// Close closes the connections to the store.
func (a *Archive) Close() { a.store.transport.CloseIdleConnections() }

// SignLedger makes the ledger in dir sign with the archive's key: see [ledger.UseKey]. It replaces
// an existing key only if the archive is empty or signed by the archive's key. Only that check
// makes requests. The errors are those of UseKey and of [Archive.Check].
func (a *Archive) SignLedger(ctx context.Context, dir string) error {
	return ledger.UseKey(dir, a.key, func() error {
		_, err := a.Check(ctx)
		return err
	})
}

// Check verifies the store and its newest object, and returns the number of archived records. It
// returns a [*RefusedError] if the store denies access or is unsuitable, or if the archive is
// damaged or signed by another key. Any other error is transient.
func (a *Archive) Check(ctx context.Context) (records uint64, err error) {
	newest, _, err := a.newest(ctx)
	if err != nil || newest == nil {
		return 0, err
	}
	return newest.Head.Size, nil
}

// CheckFolder returns why a Writer could not continue the archive with the intact, closed ledger in
// dir. That is [ErrSuperseded] if the ledger lacks the archive's head, and a [*RefusedError] if the
// archive belongs to another ledger. Other errors are those of [Archive.Check] and
// [ledger.Examine].
func (a *Archive) CheckFolder(ctx context.Context, dir string) error {
	newest, _, err := a.newest(ctx)
	if err != nil || newest == nil {
		return err
	}
	key, err := ledger.FolderKey(dir)
	origin, _, _ := strings.Cut(key, "+")
	if err := cmp.Or(err, newest.checkOrigin(origin)); err != nil {
		return err
	}
	err = ledger.Examine(dir, newest.Head)
	if errors.As(err, new(*ledger.CorruptionError)) {
		return ErrSuperseded
	}
	return err
}

func (o *object) checkOrigin(origin string) error {
	if o.Origin != origin {
		return refused("%s: expected this ledger, found %s: give this one another prefix in the url", o.Name, o.Origin)
	}
	return nil
}

// ContinuedElsewhere reports whether the archive has more than size records, and its last writer did not
// have the Lease with that UID. It fails as [Archive.Check] does.
func (a *Archive) ContinuedElsewhere(ctx context.Context, size uint64, lease string) (bool, error) {
	newest, _, err := a.newest(ctx)
	return newest != nil && newest.Head.Size > size && newest.Lease != lease, err
}

// newest checks the store. It returns the newest object, or nil, and the number of objects after
// the newest base (restore point).
func (a *Archive) newest(ctx context.Context) (newest *object, sinceBase int, err error) {
	if err := a.store.check(ctx); err != nil {
		return nil, 0, err
	}
	names, err := a.chain(ctx, math.MaxUint64)
	if err != nil || len(names) == 0 {
		return nil, 0, err
	}
	newest, err = a.read(ctx, names[len(names)-1])
	return newest, len(names) - 1, err
}

func (a *Archive) read(ctx context.Context, name string) (*object, error) {
	return a.readVersion(ctx, name, "")
}

func (a *Archive) readVersion(ctx context.Context, name, version string) (o *object, err error) {
	err = a.store.get(ctx, name, version, func(body io.Reader) (err error) {
		o, err = decode(a.key, name, body)
		return err
	})
	return o, err
}

// chain lists the objects needed to rebuild a ledger: the newest base (restore point) of at most
// `most` records, and the log objects after it. Without such a base it lists all log objects or, if
// the first has expired, begins at the oldest base.
func (a *Archive) chain(ctx context.Context, most uint64) ([]string, error) {
	bases, err := a.store.list(ctx, baseFolder, "")
	if err != nil {
		return nil, err
	}
	var sizes []uint64
	for _, name := range bases {
		size, err := parseName(baseFolder, name)
		if err != nil {
			return nil, err
		}
		sizes = append(sizes, size)
	}
	for _, size := range slices.Backward(sizes) {
		if size <= most {
			return a.chainFrom(ctx, size)
		}
	}
	logs, err := a.store.list(ctx, logFolder, "")
	if err != nil || len(sizes) == 0 || slices.Contains(logs, objectName(logFolder, 0)) {
		return logs, err
	}
	return a.chainFrom(ctx, sizes[0])
}

func (a *Archive) chainFrom(ctx context.Context, base uint64) ([]string, error) {
	logs, err := a.store.list(ctx, logFolder, objectName(logFolder, max(base, 1)-1))
	return append([]string{objectName(baseFolder, base)}, logs...), err
}
