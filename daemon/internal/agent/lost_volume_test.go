package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

// inPod runs a daemon for two ticks, under a Lease with that report and those commands. It returns the
// daemon's last report, and the error of its start.
func (h *holder) inPod(report v1alpha1.Report, commands v1alpha1.Commands) (v1alpha1.Report, error) {
	t := h.t
	t.Helper()
	commands.ClearedLease = "lease/key"
	epoch := fmt.Sprint(max(report.Epoch, 9))
	annotations := map[string]string{v1alpha1.AnnotationEpoch: epoch, v1alpha1.AnnotationReleased: epoch}
	for key, value := range map[string]any{v1alpha1.AnnotationReport: report, v1alpha1.AnnotationCommands: commands} {
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		annotations[key] = string(text)
	}
	api := newLease(annotations)
	api.lease.UID = "lease"
	d := podDaemon(t, h.dir, api)
	defer d.stopBackground()
	l, err := d.start(t.Context())
	d.closers.close(d.log, policyPoller, policyPoller)
	if err == nil {
		ticks := 2
		err = l.Drive(t.Context(), func() bool { ticks--; return ticks >= 0 }, func() string { return "end" })
	}
	err = errors.Join(err, d.end(t.Context(), l, d.endArchive(t.Context(), nil)))
	return api.report(t), err
}

func (h *holder) loseVolume() {
	h.t.Helper()
	if err := os.RemoveAll(filepath.Join(h.dir, "data")); err != nil {
		h.t.Fatal(err)
	}
}

func TestLostLedgerOpensWithTheBooksOnTheLease(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	start := h.inPod
	lose := h.loseVolume
	opens := func(when string, last, next v1alpha1.Report, err error) {
		t.Helper()
		if err != nil || next.Position.Cost != last.Position.Cost || next.Verb.Incident != "m1" {
			t.Fatalf("%s: want a pause with the position %+v, got %+v and %v", when, last.Position, next, err)
		}
		if next.Tick != last.Tick+2 || next.Ledger.Origin == last.Ledger.Origin {
			t.Fatalf("%s: want the next ticks in a new ledger, got %+v after %+v", when, next, last)
		}
	}
	last, err := start(v1alpha1.Report{}, v1alpha1.Commands{})
	if err != nil || last.Books == "" {
		t.Fatalf("want a report with books, got %+v and %v", last, err)
	}
	whole, _ := json.Marshal(last)
	t.Logf("the books have %d bytes, and the report %d: %s", len(last.Books), len(whole), last.Books)

	lose()
	next, err := start(last, v1alpha1.Commands{})
	opens("from the report", last, next, err)
	restarted, err := start(next, v1alpha1.Commands{})
	for _, r := range []v1alpha1.Report{next, restarted} {
		if err != nil || !strings.Contains(r.Blocked().Message, "paused itself after its ledger was restored") {
			t.Errorf("want the restore as the pause's cause, got %+v and %v", r.Blocks, err)
		}
	}
	lost := fmt.Sprintf(`"lost":{"origin":%q,"size":%d,"head":%q}`,
		last.Ledger.Origin, last.Ledger.Size, last.Ledger.Head)
	var records []byte
	err = filepath.WalkDir(filepath.Join(h.dir, "data"), func(path string, _ fs.DirEntry, err error) error {
		if err == nil && strings.HasSuffix(path, ".log") {
			records, err = os.ReadFile(path)
		}
		return err
	})
	if err != nil || !strings.Contains(string(records), lost) {
		t.Fatalf("want %s in the new ledger, got none and %v", lost, err)
	}
	lose()
	next, err = start(v1alpha1.Report{}, v1alpha1.Commands{Books: last.Books})
	opens("from the operator", last, next, err)
}

func TestLostLedgerWithoutBooksOpensPaused(t *testing.T) {
	t.Parallel()
	h := newFlatHolder(t, "risk: {exchangeStop: false}")
	last, err := h.inPod(v1alpha1.Report{}, v1alpha1.Commands{ReduceOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	h.loseVolume()
	last.Books = ""
	next, err := h.inPod(last, v1alpha1.Commands{})
	if err != nil || next.Verb.Incident != "m1" || next.Capital != last.Capital || len(h.exchange.Orders()) > 0 {
		t.Errorf("want a pause with the whole capital and no order, got %+v and %v", next, err)
	}
	auditor := audit.Auditor{LogicVersion: core.LogicVersion}
	for record, err := range ledger.Scan(filepath.Join(h.dir, "data", "ledger"), 0) {
		if err == nil {
			err = auditor.Apply(record)
		}
		if err != nil {
			t.Fatalf("want the new ledger to pass the audit, got %v", err)
		}
	}
}

func TestLedgerThatLacksAReportedLossGuardsAndBuysNothing(t *testing.T) {
	t.Parallel()
	store := httptest.NewServer(&archivetest.Store{})
	defer store.Close()
	h := newFlatHolder(t, "ledger: {archive: {secretRef: {name: archive}}}")
	if err := archivetest.WriteSecret(filepath.Join(h.dir, "secrets", "archive"), store.URL); err != nil {
		t.Fatal(err)
	}
	var last v1alpha1.Report
	run := func() (blocked bool) {
		t.Helper()
		var err error
		if last, err = h.inPod(last, v1alpha1.Commands{}); err != nil {
			t.Fatal(err)
		}
		blocked = strings.Contains(fmt.Sprint(last.Blocks), "the ledger lacks a loss")
		if remembered := strings.Contains(last.Books, `"burned":"5"`); remembered != blocked {
			t.Fatalf("want the report to keep the loss exactly while it blocks buys, got %+v", last)
		}
		return blocked
	}
	runUntilHolding := func(quantity string) (blocked bool) {
		t.Helper()
		for range 10 {
			if blocked = run(); last.Position.Quantity == quantity {
				return blocked
			}
		}
		t.Fatalf("want a position of %s, got %+v", quantity, last)
		return false
	}
	reportLaterLoss := func() {
		tick := func(n int64) string { return fmt.Sprintf(`"tick":%d,"last_price"`, n) }
		later := strings.NewReplacer(`"burned":"0"`, `"burned":"5"`, tick(last.Tick), tick(last.Tick+1))
		last.Books = later.Replace(last.Books)
	}

	runUntilHolding("1")
	reportLaterLoss()
	if runUntilHolding("0") {
		t.Errorf("want the block to end with a sale that loses more, got %+v", last)
	}
	reportLaterLoss()
	orders := len(h.exchange.Orders())
	for restart := range 5 {
		if !run() || len(h.exchange.Orders()) != orders {
			t.Fatalf("restart %d: want no buy, got %+v", restart, last)
		}
	}
}
