package archive_test

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

// version is an entry of a bucket's history. second is its Unix time.
type version struct {
	object   archivetest.Object
	second   int64
	id, etag string
	deletes  bool
}

// versions is a bucket that serves objects only by their version, so a test fails if an audit reads
// the newest object of a name.
type versions []version

func (all versions) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	if query.Has("versioning") {
		fmt.Fprint(w, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
		return
	}
	var list strings.Builder
	for i, v := range all {
		id := cmp.Or(v.id, strconv.Itoa(i))
		if query.Get("versionId") == id {
			w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
			w.Write(v.object.Encode(archivetest.Key(agent)))
			return
		}
		kind := "Version"
		if v.deletes {
			kind = "DeleteMarker"
		}
		if key := prefix + v.object.Name; strings.HasPrefix(key, query.Get("prefix")) {
			fmt.Fprintf(&list, "<%s><Key>%s</Key><VersionId>%s</VersionId><ETag>%s</ETag>"+
				"<LastModified>%s</LastModified></%[1]s>",
				kind, key, id, v.etag, time.Unix(v.second, 0).UTC().Format(time.RFC3339))
		}
	}
	fmt.Fprintf(w, "<ListVersionsResult>%s</ListVersionsResult>", &list)
}

func (w *world) audit(bucket versions) (archive.Audited, error) {
	w.handler = bucket
	a, err := archive.OpenToRead(credential.Archive{URL: address + "/" + archivetest.Bucket + "/" + prefix})
	w.must(err)
	defer a.Close()
	return a.Audit(w.Context(), w.TempDir(), func(int, int) {})
}

func TestAuditTellsABrokenHistoryFromAnInconclusiveOne(t *testing.T) {
	inWorld(t, func(w *world) {
		honest, fork := w.forked()
		_, err := honest.Commit(ledger.KindCommand, 1, 1, []byte(`{"OPENING":{}}`))
		w.must(err)
		first := archivetest.Log(honest, 0, 1)
		second := archivetest.Log(honest, 1, 3)
		third := archivetest.Log(honest, 3, 4)
		base := archivetest.Base(honest, 3)
		with := func(more ...version) versions {
			return slices.Concat(versions{{object: first}, {object: second}}, more)
		}
		for name, c := range map[string]struct {
			bucket               versions
			broken, inconclusive string
		}{
			"honest":            {bucket: with(version{object: base})},
			"uploaded twice":    {bucket: with(version{object: second})},
			"a folder's marker": {bucket: with(version{object: archivetest.Object{Name: "log/"}})},

			"replaced":      {with(version{object: archivetest.Log(fork, 1, 3)}), "1 was replaced", ""},
			"deleted":       {with(version{object: base}, version{object: second, deletes: true}), "1 was deleted", ""},
			"in parts":      {with(version{object: third, etag: "9f-1"}), "3 was uploaded in parts", ""},
			"an odd name":   {with(version{object: archivetest.Object{Name: "log/3/"}}), `found "log/3/"`, ""},
			"overlapping":   {with(version{object: archivetest.Log(fork, 2, 3)}), "2 in its place", ""},
			"a pruned base": {with(version{object: archivetest.Base(fork, 25)}), "expected 25 records", ""},
			"no beginning":  {versions{{object: second}}, "1 in its place", ""},

			"a null version": {with(version{object: third, id: "null"}), "", "3 was stored while the bucket kept no"},
			"new balances":   {with(version{object: archivetest.Log(honest, 3, 5)}), "", "record 4 sets new balances"},
			"expired":        {with(version{object: base}, version{object: first, deletes: true}), "", "first 3 rec"},
			"begun late":     {versions{{object: archivetest.Base(fork, 25).At(0)}}, "", "first 25 records"},
		} {
			got, err := w.audit(c.bucket)
			if c.broken == "" && err != nil || c.broken != "" && !isBroken(err, c.broken) {
				w.Errorf("%s: expected the error %q, found %v", name, c.broken, err)
			}
			if (got.Inconclusive == "") != (c.inconclusive == "") ||
				!strings.Contains(got.Inconclusive, c.inconclusive) {
				w.Errorf("%s: expected an inconclusive audit with %q, found %q", name, c.inconclusive, got.Inconclusive)
			}
		}
	})
}

func TestAuditTimesRecordsByTheStoresClock(t *testing.T) {
	inWorld(t, func(w *world) {
		d := w.start(w.TempDir())
		d.stop()
		_, err := d.ledger.Commit(ledger.KindBoot, 100_000, 1, nil)
		w.must(err)
		_, err = d.ledger.Commit(ledger.KindTick, 160_000, 1, []byte(`{"act":{}}`))
		w.must(err)
		boot := archivetest.Log(d.ledger, 0, 1)
		order := archivetest.Log(d.ledger, 1, 2)
		for _, c := range []struct {
			name        string
			boot, order int64
			want        string // the delays of the order and of any record, and the silence
		}{
			{"punctual", 105, 161, "1s 5s 56s"},
			{"late", 100, 173, "13s 13s 1m13s"},
			{"dated ahead", 100, 110, "50s 50s 10s"},
			{"behind a gap that was filled later", 400, 160, "4m0s 5m0s 0s"},
		} {
			a, err := w.audit(versions{
				{object: boot, second: c.boot}, {object: order, second: 900}, {object: order, second: c.order},
			})
			if got := fmt.Sprint(a.Order, a.Record, a.Silence); got != c.want || err != nil {
				w.Errorf("%s: expected %s, found %s and %v", c.name, c.want, got, err)
			}
		}
	})
}
