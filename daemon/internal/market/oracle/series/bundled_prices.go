package series

import (
	"bytes"
	_ "embed" // for the recording in this package
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

// Series is a recording of at least one price.
type Series struct {
	// Name is the name of the recording in this package.
	Name string
	// Symbol names what was recorded.
	Symbol string
	// Rows are in order of time.
	Rows []Row
}

// Row is one price.
type Row struct {
	// MS is when the price was published, in Unix milliseconds.
	MS int64
	// Price is above 0.
	Price fixed.Value
}

// Date returns the row's UTC day, such as 2020-04-17.
func (r Row) Date() string { return time.UnixMilli(r.MS).UTC().Format(time.DateOnly) }

// At returns the row for a tick, and its index. After the last row the recording starts again.
func (s *Series) At(offset, tick uint64) (row Row, index int) {
	length := uint64(len(s.Rows))
	// The sum of two remainders cannot overflow. The sum of two ticks could.
	index = int((offset%length + tick%length) % length)
	return s.Rows[index], index
}

//go:embed sp500-daily.csv
var sp500Daily []byte

// Sp500Daily is the name of the recording in this package.
const Sp500Daily = "sp500-daily"

var readSp500Daily = sync.OnceValues(func() (*Series, error) {
	file, err := candle.Read(Sp500Daily, bytes.NewReader(sp500Daily), time.Millisecond)
	if err != nil {
		return nil, err
	}
	s := &Series{Name: Sp500Daily, Symbol: "SPX"}
	for _, c := range file.Candles {
		s.Rows = append(s.Rows, Row{MS: c.MS, Price: c.Close})
	}
	return s, nil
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
