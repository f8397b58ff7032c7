package series

import (
	"bytes"
	_ "embed" // for the recording in this package
	"fmt"
	"sort"
	"strings"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Series is a recording of at least one price.
type Series struct {
	// Name is the name of the recording in this package, or of the file.
	Name string
	// Symbol names what was recorded. It is empty for a file.
	Symbol string
	// Rows are in the order of the recording.
	Rows []Row

	lines []int // for each row: its line in the file
}

// Row is one price.
type Row struct {
	// MS is when the price was published, in Unix milliseconds. It is 0 if the recording has no
	// times.
	MS int64
	// Date is the text of the recording's date column. It is empty if there is none.
	Date string
	// Price is above 0.
	Price fixed.Value
	// Volume is not negative. It is 0 if the recording has no volume.
	Volume fixed.Value
}

// At returns the row for a tick, and its index. After the last row the recording starts again.
func (s *Series) At(offset, tick uint64) (row Row, index int) {
	length := uint64(len(s.Rows))
	// The sum of two remainders cannot overflow. The sum of two ticks could.
	index = int((offset%length + tick%length) % length)
	return s.Rows[index], index
}

// Timed returns an error if the recording cannot be played by its own times. Every row needs a
// time, and times must not go back.
func (s *Series) Timed() error {
	last := int64(0)
	for i, row := range s.Rows {
		at := s.Name
		if i < len(s.lines) {
			at = fmt.Sprintf("%s:%d", s.Name, s.lines[i])
		}
		switch {
		case row.MS == 0:
			return fmt.Errorf("%s: playback by recorded times needs a column ts_ms, time or date (such as 2020-04-17)", at)
		case row.MS < last:
			return fmt.Errorf("%s: expected a time of at least %d, that of the previous row, found %d", at, last, row.MS)
		}
		last = row.MS
	}
	return nil
}

// Due returns the index of the last row that was published by ms. It returns -1 before the first
// row. The recording must be Timed.
func (s *Series) Due(ms int64) int {
	return sort.Search(len(s.Rows), func(i int) bool { return s.Rows[i].MS > ms }) - 1
}

//go:embed sp500-daily.csv
var sp500Daily []byte

// Sp500Daily is the name of the recording in this package.
const Sp500Daily = "sp500-daily"

var readSp500Daily = sync.OnceValues(func() (*Series, error) {
	s, err := Read(Sp500Daily, bytes.NewReader(sp500Daily))
	if err == nil {
		s.Symbol = "SPX"
	}
	return s, err
})

// Names returns the names of the recordings in this package.
func Names() []string { return []string{Sp500Daily} }

// Get returns a recording of this package. The caller must not change it.
func Get(name string) (*Series, error) {
	if name != Sp500Daily {
		return nil, fmt.Errorf("expected a built-in series, one of %s, found %q", strings.Join(Names(), ", "), name)
	}
	return readSp500Daily()
}
