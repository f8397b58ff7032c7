package series

import (
	"math"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestShippedSeriesIsWhatORIGINSays(t *testing.T) {
	for _, name := range Names() {
		if _, err := Get(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	s, err := Get(Sp500Daily)
	if err != nil {
		t.Fatal(err)
	}
	first := s.Rows[0]
	last := s.Rows[len(s.Rows)-1]
	if len(s.Rows) != 5105 || s.Symbol != "SPX" ||
		first != (Row{MS: 946_857_600_000, Price: fixed.MustParse("1455.22")}) ||
		last != (Row{MS: 1_587_081_600_000, Price: fixed.MustParse("2874.56")}) || last.Date() != "2020-04-17" {
		t.Errorf("found %d rows of %s from %+v to %+v", len(s.Rows), s.Symbol, first, last)
	}
	if again, _ := Get(Sp500Daily); again != s {
		t.Error("expected the series to be read once")
	}
	if _, err := Get("dow"); err == nil ||
		err.Error() != `expected a built-in series, one of sp500-daily, found "dow"` {
		t.Errorf("found %v", err)
	}
}

func TestRecordingIsPlayedInALoop(t *testing.T) {
	s := &Series{Rows: []Row{{Price: 1}, {Price: 2}, {Price: 3}}}
	for _, c := range []struct {
		offset, tick uint64
		index        int
	}{{0, 0, 0}, {0, 2, 2}, {0, 3, 0}, {2, 2, 1}, {math.MaxUint64, math.MaxUint64, 0}, {1, math.MaxUint64, 1}} {
		row, index := s.At(c.offset, c.tick)
		if index != c.index || row != s.Rows[c.index] {
			t.Errorf("offset %d, tick %d: expected row %d, found %d", c.offset, c.tick, c.index, index)
		}
	}
}
