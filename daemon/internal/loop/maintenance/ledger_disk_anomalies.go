package maintenance

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// AppendAnomalies appends the anomalies of the ledger and its disk for a tick. It also logs a new
// failure to compress a segment.
func (m *Maintainer) AppendAnomalies(all []core.Anomaly) []core.Anomaly {
	if detail := m.checkSpace(); detail != "" {
		all = append(all, core.Anomaly{Code: core.DiskLow, Detail: detail})
	}
	select {
	case err := <-m.Damage:
		all = append(all, core.Anomaly{Code: core.LedgerDamaged, Detail: err.Error()})
	default:
	}
	if err := m.Ledger.SealError(); err != nil && !errors.Is(err, m.sealError) {
		m.sealError = err
		m.Log.Error(err, "full segments stay uncompressed; their records are safe")
	}
	return all
}

// DiskLow reports whether free space was unknown or below the warning threshold at the last tick.
func (m *Maintainer) DiskLow() bool { return m.diskLow }

// checkSpace returns a message about low disk space: once when it falls below the warning
// threshold, and on every tick below the stop threshold. The latter prevents a buy when there may
// be no room to record its sell.
func (m *Maintainer) checkSpace() (detail string) {
	if !m.WatchDisk {
		return ""
	}
	s, err := m.Ledger.Space()
	m.diskFull = whyFull(s, err)
	detail = m.diskFull
	if detail == "" && s.Warn && !m.diskLow {
		detail = freeSpace(s) + " free for the ledger, below the warning threshold"
	}
	m.diskLow = err != nil || s.Warn
	return detail
}

// DiskFull returns why the disk had too little room for a buy at the last tick or ProbeSpace, or "".
func (m *Maintainer) DiskFull() string { return m.diskFull }

// ProbeSpace updates DiskFull between ticks.
func (m *Maintainer) ProbeSpace() {
	if m.WatchDisk {
		m.diskFull = whyFull(m.Ledger.Space())
	}
}

// whyFull returns why a result of Ledger.Space allows no buy, or "".
func whyFull(s ledger.Space, err error) string {
	switch {
	case err != nil:
		return "its free space is unknown: " + err.Error()
	case s.Stop:
		return freeSpace(s) + " free for the ledger, below the stop threshold"
	}
	return ""
}

func freeSpace(s ledger.Space) string {
	free := fmt.Sprintf("%d MiB", s.Free>>20)
	if s.FewInodes {
		free += " but few inodes"
	}
	return free
}
