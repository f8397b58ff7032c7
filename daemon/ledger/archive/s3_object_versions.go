package archive

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

// versionPageTime is the timeout for one page of versions, which a store lists more slowly than
// names.
const versionPageTime = 2 * time.Minute

// history is what a versioned bucket remembers of one name.
type history struct {
	// ids identify the uploads, and stored is the store's time of the first.
	ids    []string
	stored time.Time
	// deleted is set if the name has a delete marker, and multipart if an upload came in parts.
	deleted, multipart bool
}

// unversioned reports whether an upload came while versioning was off or suspended. Such an upload
// replaces an earlier one of its kind without a trace.
func (h *history) unversioned() bool {
	return slices.Contains(h.ids, "null") || slices.Contains(h.ids, "")
}

func (h *history) add(version *minio.ObjectInfo) {
	if version.IsDeleteMarker {
		h.deleted = true
		return
	}
	if len(h.ids) == 0 || version.LastModified.Before(h.stored) {
		h.stored = version.LastModified
	}
	h.ids = append(h.ids, version.VersionID)
	h.multipart = h.multipart || strings.Contains(version.ETag, "-")
}

// histories has the history of each object, by name.
type histories map[string]*history

// live returns, in order, the names in a folder that were never deleted.
func (all histories) live(folder string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool {
		return all[name].deleted || !strings.HasPrefix(name, folder)
	})
}

// histories lists every version of the bases and the log objects. It calls listed with the number
// of names so far.
func (s *store) histories(ctx context.Context, listed func(int)) (histories, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timeout := time.AfterFunc(requestTime, cancel)
	defer timeout.Stop()
	versioning, err := s.client.GetBucketVersioning(ctx, s.bucket)
	if err != nil {
		return nil, explainVersions("reading the bucket's versioning", err)
	}
	if !versioning.Enabled() {
		return nil, refused("the bucket keeps no versions, so records may have been replaced without a trace")
	}
	all := histories{}
	timeout.Reset(versionPageTime)
	for _, folder := range []string{baseFolder, logFolder} { // For the order, see Archive.Fetch.
		options := minio.ListObjectsOptions{Prefix: s.prefix + folder, Recursive: true, WithVersions: true}
		for version := range s.client.ListObjectsIter(ctx, s.bucket, options) {
			if version.Err != nil {
				return nil, explainVersions("listing versions", version.Err)
			}
			timeout.Reset(versionPageTime)
			name := strings.TrimPrefix(version.Key, s.prefix)
			if name == folder { // a folder's marker
				continue
			}
			if _, err := parseName(folder, name); err != nil {
				return nil, broken("expected only numbered objects in %s, found %.64q", folder, name)
			}
			if all[name] == nil {
				all[name] = &history{}
			}
			all[name].add(&version)
			listed(len(all))
		}
	}
	// The iterator ends without an error when its context does.
	return all, explain("listing versions", ctx.Err())
}

// explainVersions is explain for the requests of an audit, which need other rights than a daemon's.
func explainVersions(doing string, err error) error {
	if minio.ToErrorResponse(err).Code == minio.AccessDenied {
		return refused("%s: access is denied: an audit needs the rights GetBucketVersioning, ListBucketVersions "+
			"and GetObjectVersion", doing)
	}
	return explain(doing, err)
}
