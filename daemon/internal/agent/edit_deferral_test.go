package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

func TestPositionEndsUnderItsSpecsAndThenTheNewOnesRun(t *testing.T) {
	t.Parallel()
	h := newHolder(t)
	kernel, err := fs.ReadFile(specs.FS, specs.KernelV35)
	file := filepath.Join(h.dir, "kernel.tau")
	if err == nil {
		err = os.WriteFile(file, append(kernel, "# a new comment\n"...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	h.change = func(c *config.Config) { c.Paths.KernelSpec = file }
	if held, decision, err := h.run(1, func() {}); !held || err != nil {
		t.Fatalf("want the position to be kept, got %q and %v", decision, err)
	}
	h.change = func(c *config.Config) {
		c.Paths.KernelSpec = file
		c.Tick.Interval = 50 * time.Millisecond
	}
	buys := countRecords(h.dir, `"side":"buy","result"`)
	h.background(Host{Log: io.Discard})
	waitFor(t, "a boot with the new specs", func() bool { return countRecords(h.dir, "a new comment") > 0 })
	more := countRecords(h.dir, `"side":"buy","result"`) - buys
	anomalies := countRecords(h.dir, `"anomalies"`)
	if more > 0 || anomalies > 0 {
		t.Errorf("want no buy and no anomaly, got %d and %d", more, anomalies)
	}
}

// The built-in signal's target is reached, and so is its default holding period.
func TestBuiltInSignalNeverSellsAnotherStrategysPosition(t *testing.T) {
	t.Parallel()
	long := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Tick int }
		_ = json.NewDecoder(r.Body).Decode(&request) // with tick 0, the agent rejects the response
		fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, request.Tick)
	}))
	defer long.Close()
	h := newHolder(t, fmt.Sprintf("strategy: {signal: null, http: {url: %q}}", long.URL))
	text, err := os.ReadFile(filepath.Join(h.dir, "agent.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	td := configtest.Resource(string(text))
	td.Spec.Strategy = configtest.Resource(configtest.Manifest(configtest.Eager)).Spec.Strategy
	edited, err := json.Marshal(td)
	if err != nil {
		t.Fatal(err)
	}
	put(t, h.dir, "agent.yaml", string(edited))
	h.setPrice("2060")
	for start := range 2 {
		held, decision, err := h.run(8, func() {})
		if !held || err != nil {
			t.Fatalf("start %d: want the position to be kept, got %q and %v", start, decision, err)
		}
	}
	h.setPrice("1970")
	if held, decision, err := h.run(6, func() {}); held || err != nil ||
		countRecords(h.dir, "EditWaits") == 0 {
		t.Fatalf("want a sell at the stop, and buys denied, got a position %t, %q and %v", held, decision, err)
	}
	if buys := countRecords(h.dir, `"side":"buy","result"`); buys != 1 {
		t.Errorf("want only the first buy, got %d", buys)
	}
	if _, _, err := h.run(8, func() {}); err != nil || countRecords(h.dir, `"side":"buy","result"`) == 1 {
		t.Errorf("once flat: want a buy by the built-in signal, got none and %v", err)
	}
}

// releaseRecorder keeps the report with which a daemon releases its Lease.
type releaseRecorder struct {
	lease.Leadership
	last v1alpha1.Report
}

func (r *releaseRecorder) Release(ctx context.Context, last v1alpha1.Report) error {
	r.last = last
	return r.Leadership.Release(ctx, last)
}

func TestRestartForAnEditIsInTheLastReport(t *testing.T) {
	d := podDaemon(t, folder(t), newLease(nil))
	l, err := d.start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	recorder := &releaseRecorder{Leadership: d.leadership}
	d.leadership = recorder
	d.stopLoop = func(error) {}
	d.startOverWhenFlat(settings{waiting: []string{builtInSignal}}).Tick(&loop.TickEvent{RunStatus: l.Status()})
	if err := d.end(t.Context(), l, nil); err != nil {
		t.Fatal(err)
	}
	if got := recorder.last; got.Phase != v1alpha1.PhaseStopped || got.Reason != string(reason.EditWaits) {
		t.Errorf("want Stopped with the reason EditWaits, got %s with %q", got.Phase, got.Reason)
	}
}
