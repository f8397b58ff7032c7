package loop

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// open commits a boot record, and a command that adopts the reported books of a lost ledger. The start
// then continues as on any other ledger, with a boot record of its own.
//
// A report lags and is not signed. So the agent opens paused, and runs startup reconciliation as after a
// restore. That finds the status of the open order, the exchange stop and the fallback exit, and any order
// since the report, before another order is submitted. The specs continue from their reported state, so a
// position is kept and guarded as before.
func (l *Loop) open(o *core.OpeningBalances) error {
	reported := &core.State{Position: o.Position, Open: o.Open}
	if err := checkSecret(l.Config, &core.Boot{Secret: o.Secret}, reported); err != nil {
		return err
	}
	ms := l.Clock.Wall().UnixMilli()
	l.boot.Baseline.Err = "not read before an opening"
	if err := l.commitBoot(ms); err != nil {
		return err
	}
	l.boot.Torn = 0
	l.boot.Kept = ""
	if s := o.Specs; s == nil || s.Digest != l.state.SpecsDigest() || l.Specs.StartFrom(s.Words) != nil {
		o.Specs = nil
		if err := l.Specs.StartFrom(core.Words{}); err != nil {
			return &HaltError{fault.HaltEngineState, err}
		}
	}
	if err := l.command(ms, &core.Command{OpeningBalances: o, Lost: l.LostLedger}); err != nil {
		return err
	}
	if o.Tick == 0 {
		l.Log.Info("the ledger is lost, and no books were reported: check the exchange for a position, then resume",
			"incident", l.state.Incident())
		return nil
	}
	l.Log.Info("the ledger opens with the books of the last report: compare them with the exchange, then resume",
		"reported", time.UnixMilli(o.MS).UTC().Format(time.RFC3339), "position", o.Position.Qty.String(),
		"cash", o.Cash.String(), "incident", l.state.Incident())
	return nil
}
