package replay

import (
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// StatedAfter returns the boot record of the tick whose record is seq, and the last books recorded
// before the next tick or boot. It reads from the nearest snapshot, and recomputes nothing. It
// takes no lock and writes nothing.
func StatedAfter(dir string, seq uint64) (*core.Boot, *core.State, error) {
	snapshot, err := ledger.Newest(dir, ledger.KindSnapshot, func(rec *ledger.Record) bool { return rec.Seq < seq })
	if err != nil {
		return nil, nil, err
	}
	var start struct {
		Boot  uint64
		State core.Books
	}
	from := uint64(0)
	if snapshot != nil {
		from = snapshot.Seq
		if err := json.Unmarshal(snapshot.Body(), &start); err != nil {
			return nil, nil, fmt.Errorf("record %d: %w", from, err)
		}
	}
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil {
			return nil, nil, err
		}
		if rec.Seq > seq && (rec.Kind == ledger.KindTick || rec.Kind == ledger.KindBoot) {
			break
		}
		if rec.Kind == ledger.KindBoot {
			start.Boot = rec.Seq
		}
		if stated := core.StatedBooks(rec.Body()); stated != nil {
			start.State = core.Books{}
			if err := json.Unmarshal(stated, &start.State); err != nil {
				return nil, nil, fmt.Errorf("record %d: %w", rec.Seq, err)
			}
		}
	}
	boot, err := readBoot(dir, start.Boot)
	return boot, new(start.State.State()), err
}

// readBoot decodes the boot record seq.
func readBoot(dir string, seq uint64) (*core.Boot, error) {
	for rec, err := range ledger.Scan(dir, seq) {
		if err != nil {
			return nil, err
		}
		if rec.Kind != ledger.KindBoot {
			break
		}
		var boot core.Boot
		if err := json.Unmarshal(rec.Body(), &boot); err != nil {
			return nil, fmt.Errorf("record %d: %w", seq, err)
		}
		return &boot, nil
	}
	return nil, fmt.Errorf("record %d: expected a boot record, found none", seq)
}
