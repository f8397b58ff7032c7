package oracle

import (
	"context"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/series"
)

func newReplay(name string, c config.ReplaySource) (Source, error) {
	read, err := series.Get(c.Series)
	if err != nil {
		return nil, err
	}
	return stepped{name: name, series: read, offset: uint64(c.Offset)}, nil
}

// stepped plays a recording, one row a tick.
type stepped struct {
	name   string
	series *series.Series
	offset uint64
}

func (s stepped) Name() string { return s.name }

// Poll uses the tick's time as the publish time, so a stepped price never goes stale.
func (s stepped) Poll(_ context.Context, tick uint64, nowMS int64) Quote {
	row, _ := s.series.At(s.offset, tick)
	return Quote{Source: s.name, Price: row.Price, Published: nowMS, Received: nowMS}
}
