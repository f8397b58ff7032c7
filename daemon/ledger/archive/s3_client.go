package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5" //nolint:gosec // S3's checksum, which a bucket with Object Lock requires
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// requestTime is a request's minimum timeout. The time to transfer its body at slowestRate, in
	// bytes a second, is added.
	requestTime = 10 * time.Second
	slowestRate = 100 << 10
	// rewriteTime is the wait after a write that got HTTP 429. Cloudflare R2 and Google allow one
	// write a second for each name.
	rewriteTime = 1100 * time.Millisecond
	// listTime is the timeout for all pages of a listing. A year of objects fills about 500 pages.
	listTime = 5 * time.Minute
	// largestObject bounds an object, and its content, in bytes.
	largestObject = 64 << 20
	// largestLog is the same for an object of lines. A writer ends one after 4 MiB.
	largestLog = 8 << 20
	// largestPage bounds one page of a listing, and largestList the names in all pages, in bytes. A
	// daemon lists only its restore points, and about 1,000 objects after one.
	largestPage = 4 << 20
	largestList = 8 << 20
	// parallel is the number of objects that are fetched at once.
	parallel = 8

	// digits is the length of the number in an object's name.
	digits = 20

	probeName = "probe"
)

// RefusedError is a problem that waiting does not solve: a wrong Secret, a missing bucket, an
// unsuitable store, or an archive that is damaged or belongs to another ledger.
type RefusedError struct{ Err error }

// Error returns the cause's text.
func (e *RefusedError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *RefusedError) Unwrap() error { return e.Err }

func refused(format string, args ...any) error { return &RefusedError{fmt.Errorf(format, args...)} }

// BrokenError reports objects that are not one intact history. It is always the cause of a
// [*RefusedError].
type BrokenError struct{ Err error }

// Error returns the cause's text.
func (e *BrokenError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *BrokenError) Unwrap() error { return e.Err }

func broken(format string, args ...any) error {
	return &RefusedError{&BrokenError{fmt.Errorf(format, args...)}}
}

// store is one prefix of a bucket. Its errors quote neither the URL nor the server.
type store struct {
	client         minio.Core
	transport      *httpx.Transport
	bucket, prefix string
	largestList    int
}

// boundedPages fails a page of a list after largestPage bytes. The client holds a whole page in memory.
type boundedPages struct{ http.RoundTripper }

// RoundTrip limits the size of a listing's page. It fails if the wrapped transport does.
func (b boundedPages) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := b.RoundTripper.RoundTrip(r)
	if query := r.URL.Query(); err == nil && (query.Has("list-type") || query.Has("versions")) {
		response.Body = http.MaxBytesReader(nil, response.Body, largestPage)
	}
	return response, err
}

// virtualHost matches a host of AWS that begins with a bucket, and captures that and the endpoint.
var virtualHost = regexp.MustCompile(
	`^(.+)\.(s3(?:-fips)?(?:\.dualstack)?(?:[.-][a-z]{2}-[a-z-]+\d+)?\.amazonaws\.com(?:\.cn)?(?::443)?)$`)

// newStore returns the folder below the Secret's URL. Without an access key or a role, requests are
// anonymous. A request that fails for a transient reason is made up to `attempts` times.
func newStore(secret credential.Archive, folder string, attempts int) (*store, error) {
	malformed := refused("the archive's url: %w", credential.ErrArchiveURL)
	u, err := credential.ParseArchiveURL(secret.URL)
	if err != nil {
		return nil, malformed
	}
	if parts := virtualHost.FindStringSubmatch(u.Host); parts != nil {
		u.Path = parts[1] + u.Path
		u.Host = parts[2]
	}
	bucket, prefix, _ := strings.Cut(strings.Trim(u.Path, "/"), "/")
	keys := credentials.NewStaticV4(secret.AccessKeyID, secret.SecretAccessKey, secret.SessionToken)
	if secret.UseRole {
		if keys, err = newRole(s3utils.GetRegionFromURL(*u)); err != nil {
			return nil, err
		}
	}
	transport := httpx.NewTransport()
	transport.Settings.MaxIdleConns = parallel
	transport.Settings.MaxIdleConnsPerHost = parallel
	transport.Settings.DisableCompression = true
	client, err := minio.NewCore(u.Host, &minio.Options{
		Creds:      keys,
		Secure:     u.Scheme == "https",
		Transport:  boundedPages{transport},
		Region:     cmp.Or(secret.Region, s3utils.GetRegionFromURL(*u), "us-east-1"),
		MaxRetries: attempts,
	})
	if err != nil || s3utils.CheckValidBucketName(bucket) != nil {
		return nil, malformed
	}
	if prefix = path.Join(prefix, folder); prefix != "" {
		prefix += "/"
	}
	return &store{client: *client, transport: transport, bucket: bucket, prefix: prefix, largestList: largestList}, nil
}

func transferTime(bytes int64) time.Duration {
	return requestTime + time.Duration(bytes/slowestRate)*time.Second
}

// create writes an object. It returns fs.ErrExist if the name is taken.
//
// After HTTP 429, it waits and tries once more. A restore writes the probe twice in a row, so on a
// store that limits the writes to one name, each repetition of the whole restore would fail too.
func (s *store) create(ctx context.Context, name string, body []byte) error {
	err := s.put(ctx, name, body)
	if minio.ToErrorResponse(err).StatusCode == http.StatusTooManyRequests {
		select {
		case <-ctx.Done():
		case <-time.After(rewriteTime):
			err = s.put(ctx, name, body)
		}
	}
	return explain("writing "+name, err)
}

// put makes one conditional write, and returns the client's error.
func (s *store) put(ctx context.Context, name string, body []byte) error {
	size := int64(len(body))
	ctx, cancel := context.WithTimeout(ctx, transferTime(size))
	defer cancel()
	options := minio.PutObjectOptions{DisableContentSha256: true} // no chunks: the hash is given below
	options.SetMatchETagExcept("*")
	checksum := md5.Sum(body) //nolint:gosec // see the import
	hash := sha256.Sum256(body)
	_, err := s.client.PutObject(ctx, s.bucket, s.prefix+name, bytes.NewReader(body), size,
		base64.StdEncoding.EncodeToString(checksum[:]), hex.EncodeToString(hash[:]), options)
	return err
}

// get passes a version of an object to read, or the newest for "". It returns fs.ErrNotExist if
// there is none.
func (s *store) get(ctx context.Context, name, version string, read func(io.Reader) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timeout := time.AfterFunc(requestTime, cancel)
	defer timeout.Stop()
	body, info, _, err := s.client.GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{VersionID: version})
	if err != nil && version != "" {
		return explainVersions("reading "+name, err)
	}
	if err != nil {
		return explain("reading "+name, err)
	}
	defer body.Close()
	timeout.Reset(transferTime(min(info.Size, largestObject)))
	return read(body)
}

// list returns, in order, the names that begin with prefix and sort after `after`.
func (s *store) list(ctx context.Context, prefix, after string) (names []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, listTime)
	defer cancel()
	timeout := time.AfterFunc(requestTime, cancel) // for each page
	defer timeout.Stop()
	options := minio.ListObjectsOptions{Prefix: s.prefix + prefix, Recursive: true, FetchOwner: new(false)}
	if after != "" {
		options.StartAfter = s.prefix + after
	}
	left := s.largestList
	for object := range s.client.ListObjectsIter(ctx, s.bucket, options) {
		if object.Err != nil {
			return nil, explain("listing "+prefix, object.Err)
		}
		timeout.Reset(requestTime)
		if left -= max(len(object.Key), digits); left < 0 {
			return nil, refused("listing %s: expected at most %d MiB of names, found more", prefix, s.largestList>>20)
		}
		// In a versioned bucket, SeaweedFS 4.18 also lists the name that it was told to start after.
		name := strings.TrimPrefix(object.Key, s.prefix)
		if name > after && !strings.HasSuffix(name, "/") { // not a folder's marker
			names = append(names, name)
		}
	}
	slices.Sort(names)
	names = slices.Compact(names) // A page may begin with the last name of the page before it.
	// The iterator ends without an error when its context does.
	return names, explain("listing "+prefix, ctx.Err())
}

// check verifies that the store honours conditional creates, and lists an object that exists.
// Otherwise a proxy's error page could be read as an empty archive, and the daemon would start a
// new ledger.
func (s *store) check(ctx context.Context) error {
	// List before writing. SeaweedFS creates a missing bucket at the first write, which would hide
	// a typo in the URL.
	if _, err := s.list(ctx, probeName, ""); err != nil {
		return err
	}
	err := s.create(ctx, probeName, []byte("probe\n"))
	if err == nil {
		err = s.create(ctx, probeName, []byte("probe\n"))
	}
	if err == nil {
		return refused("the store ignores conditional writes (If-None-Match), so it can't keep a second daemon " +
			"out: use another store")
	}
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	names, err := s.list(ctx, probeName, "")
	if err == nil && !slices.Contains(names, probeName) {
		return refused("the store's list lacks the object %s, which it has", probeName)
	}
	return err
}

// remedies explain the error codes of S3 that the user can act on.
var remedies = map[string]string{
	minio.NoSuchBucket:             "the bucket does not exist: check its name in the url",
	minio.AccessDenied:             "access is denied: the key or role must be able to list, read and create objects",
	minio.InvalidAccessKeyID:       "the store does not know the access-key-id",
	minio.SignatureDoesNotMatch:    "the secret-access-key is wrong",
	"AuthorizationHeaderMalformed": "the region is wrong",
	"PermanentRedirect":            "the bucket is on another host: correct the url or the region",
	"InvalidToken":                 "the session-token is wrong",
	"RequestTimeTooSkewed":         "this machine's clock is wrong",

	minio.NotImplemented: "the store does not implement this request: use another store, which supports " +
		"conditional writes (If-None-Match) and, for an audit, versions",
}

// explain turns an error of the client into one that is safe to show.
func explain(doing string, err error) error {
	if err == nil {
		return nil
	}
	response, ok := errors.AsType[minio.ErrorResponse](err)
	switch status := response.StatusCode; {
	case errors.Is(err, errNoKeys):
		return fmt.Errorf("%s: %w", doing, err)
	case !ok && errors.Is(httpx.Cause(err), context.DeadlineExceeded):
		return fmt.Errorf("%s: the store did not respond in time", doing)
	case errors.As(err, new(*http.MaxBytesError)):
		return refused("%s: expected a page of at most %d MiB, found more", doing, largestPage>>20)
	case !ok:
		return fmt.Errorf("%s: %w", doing, httpx.Cause(err))
	case status == http.StatusPreconditionFailed:
		return fs.ErrExist
	case response.Code == minio.NoSuchKey:
		return fmt.Errorf("%s: %w", doing, fs.ErrNotExist)
	case response.Code == "ExpiredToken": // not refused, because the next keys may be on their way
		return fmt.Errorf("%s: the temporary access key has expired", doing)
	case remedies[response.Code] != "":
		return refused("%s: %s", doing, remedies[response.Code])
	}
	return fmt.Errorf("%s: the store responded with HTTP %d", doing, response.StatusCode)
}
