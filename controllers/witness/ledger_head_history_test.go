package witness

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

// reported is a head of book, with a proof from an earlier size.
type reported struct {
	book       *witnesstest.Book
	from, size int64
}

func trailOf(reports []reported) (t Trail) {
	for _, r := range reports {
		t = t.Extend(r.book.Head(r.size), r.book.Prove(r.from, r.size))
	}
	return t
}

func TestTrailBridgesOnlyProvenHeads(t *testing.T) {
	book := witnesstest.New("trail").Grow(60)
	fork := func(after int64) *witnesstest.Book {
		b := book.Clone().Cut(after)
		b.Append("rewritten")
		return b.Grow(60)
	}
	early := fork(9)
	late := fork(11)
	// The operator has witnessed 10 records. It judges only the last report.
	for name, c := range map[string]struct {
		reports []reported
		want    Outcome
	}{
		"two unread reports":  {[]reported{{book, 0, 10}, {book, 10, 12}, {book, 12, 15}, {book, 15, 20}}, Accepted},
		"a repeated head":     {[]reported{{book, 0, 10}, {book, 10, 12}, {book, 12, 12}, {book, 12, 20}}, Accepted},
		"a requested proof":   {[]reported{{book, 0, 10}, {book, 10, 12}, {book, 10, 15}, {book, 15, 20}}, Accepted},
		"a lost report":       {[]reported{{book, 0, 10}, {book, 12, 15}, {book, 15, 20}}, Unproven},
		"a late trail":        {[]reported{{book, 10, 12}, {book, 12, 20}}, Unproven},
		"a proof from before": {[]reported{{book, 0, 8}, {book, 8, 10}, {book, 8, 20}}, Unproven},
		"a trail of a fork":   {[]reported{{early, 0, 10}, {early, 10, 12}, {early, 12, 20}}, Unproven},
		"a fork in the trail": {[]reported{{book, 0, 10}, {early, 10, 12}, {early, 12, 20}}, Unproven},
		"a rollback":          {[]reported{{book, 0, 10}, {book, 10, 9}, {book, 9, 20}}, Unproven},
		"a late fork":         {[]reported{{book, 0, 10}, {book, 10, 12}, {late, 12, 20}}, Rejected},
	} {
		last := c.reports[len(c.reports)-1]
		got := Judge(Case{
			Before: book.Head(10),
			Head:   last.book.Head(last.size),
			Proof:  last.book.Prove(last.from, last.size),
			Trail:  trailOf(c.reports[:len(c.reports)-1]),
		})
		if got.Outcome != c.want {
			t.Errorf("%s: expected the outcome %d, found %+v", name, c.want, got)
		}
	}
}

func TestTrailKeepsTheLatestHeads(t *testing.T) {
	book := witnesstest.New("trail").Grow(60)
	var reports []reported
	for size := int64(1); size <= 40; size++ {
		reports = append(reports, reported{book, size - 1, size})
	}
	trail := trailOf(reports)
	trail.Extend(book.Head(50), book.Prove(20, 50)) // it must not change trail
	got := []int64{int64(len(trail)), trail[0].N, trail[12].N, trail[len(trail)-1].N}
	if diff := cmp.Diff([]int64{32, 9, 21, 40}, got); diff != "" {
		t.Errorf("the length and three sizes (-want +got):\n%s", diff)
	}
}
