package loop_test

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// smallDisk is a file system of a given size, which other files fill.
type smallDisk struct {
	t    *testing.T
	path string
}

func newSmallDisk(t *testing.T, bytes string) *smallDisk {
	path := t.TempDir()
	if err := unix.Mount("taud-test", path, "tmpfs", 0, "size="+bytes); err != nil {
		tier.Missing(t, "the right to mount a tmpfs: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(path, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return &smallDisk{t, path}
}

func (d *smallDisk) free() int64 {
	d.t.Helper()
	var at unix.Statfs_t
	if err := unix.Statfs(d.path, &at); err != nil {
		d.t.Fatal(err)
	}
	return int64(at.Bavail) * at.Bsize
}

// leave fills the disk until this many bytes are free.
func (d *smallDisk) leave(free int64) {
	d.t.Helper()
	path := filepath.Join(d.path, "of others")
	if err := os.RemoveAll(path); err != nil {
		d.t.Fatal(err)
	}
	if free >= d.free() {
		return
	}
	f, err := os.Create(path)
	if err != nil {
		d.t.Fatal(err)
	}
	defer f.Close()
	// The ledger seals concurrently, which gives back some.
	for more := d.free() - free; more > 0; more = d.free() - free {
		if _, err := io.CopyN(f, zeros{}, more); err != nil && !errors.Is(err, unix.ENOSPC) {
			d.t.Fatal(err)
		}
	}
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) { clear(b); return len(b), nil }

// filling returns an agent on a small disk that trades at every other tick.
func filling(t *testing.T) (*agenttest.Agent, *smallDisk) {
	d := newSmallDisk(t, "8m")
	r := agenttest.New(t)
	r.Dir = filepath.Join(d.path, "ledger")
	r.LedgerOptions.Durability = ledger.Always
	r.LedgerOptions.SegmentBytes = 64 << 10
	r.LedgerOptions.Space = ledger.SpaceOptions{Warn: 1 << 20, Stop: 256 << 10}
	r.Price = func(tick uint64) string { return []string{"100", "101", "103", "99.5", "98", "100.25"}[tick%6] }
	r.Start()
	r.Tick(20)
	return r, d
}

// untilHolding ticks until a position is held.
func untilHolding(r *agenttest.Agent) {
	r.T.Helper()
	r.Until("a position", 50, func() bool { return r.Holding() && r.State().Open == nil })
}

// lowTicks returns, from record from on, the ticks that say that the disk is low, those that buy,
// and those that sell.
func lowTicks(r *agenttest.Agent, from uint64) (low, bought, sold int) {
	r.T.Helper()
	for rec, err := range ledger.Scan(r.Dir, from) {
		r.Must(err)
		if rec.Kind != ledger.KindTick {
			continue
		}
		var tick core.Tick
		r.Must(json.Unmarshal(rec.Body(), &tick))
		for _, a := range tick.Facts.Warnings {
			if a.Code == core.DiskLow {
				low++
			}
		}
		switch {
		case tick.Act == nil:
		case tick.Act.Side == core.Buy:
			bought++
		default:
			sold++
		}
	}
	return low, bought, sold
}

func TestDiskThatFillsWarnsThenBlocksBuysAndTheExitStillFitsLong(t *testing.T) {
	tier.Long(t)
	r, d := filling(t)
	if low, _, _ := lowTicks(r, 0); low > 0 {
		t.Fatalf("%d ticks call an empty disk low", low)
	}

	untilHolding(r)
	from := r.Ledger.Head().Size
	d.leave(600 << 10) // below the warning threshold
	r.Tick(3)
	if low, _, _ := lowTicks(r, from); low != 1 {
		t.Errorf("below the warning threshold: expected one warning, found %d", low)
	}
	r.Tick(20)
	if low, bought, _ := lowTicks(r, from); low != 1 || bought == 0 || r.State().Quarantine.Active {
		t.Errorf("above the stop mark: expected the warning once, and trades after it, found %d and %d", low, bought)
	}

	untilHolding(r)
	from = r.Ledger.Head().Size
	d.leave(100 << 10) // below the stop threshold
	r.Tick(20)
	low, bought, sold := lowTicks(r, from)
	if low != 20 || bought != 0 || sold == 0 || r.State().Position.Qty != 0 || r.State().Quarantine.Active {
		t.Errorf("below the stop threshold: expected a warning at each of 20 ticks, no buy and the exit, found %d, "+
			"%d, %d, holding %s", low, bought, sold, r.State().Position.Qty)
	}
	d.leave(0)
	r.Tick(5)
	r.Stop()
	recs := r.Records()
	if last := recs[len(recs)-1]; last.Kind != ledger.KindShutdown {
		t.Errorf("expected a shutdown record, found %s", last.Kind)
	}
	goesOn(r, d)
}

// TestDiskThatIsFullAtOnceLeavesRoomForTheExitAndTheShutdownLong: the disk is full from one tick to
// the next, while a position is held.
func TestDiskThatIsFullAtOnceLeavesRoomForTheExitAndTheShutdownLong(t *testing.T) {
	tier.Long(t)
	r, d := filling(t)
	untilHolding(r)
	from := r.Ledger.Head().Size
	d.leave(0)
	r.Tick(10)
	if low, bought, sold := lowTicks(r, from); low != 10 || bought != 0 || sold == 0 || r.State().Position.Qty != 0 {
		t.Errorf("expected a warning at each of 10 ticks, no buy and the exit, found %d, %d, %d, holding %s",
			low, bought, sold, r.State().Position.Qty)
	}
	r.Stop()
	goesOn(r, d)
}

// TestDiskThatHasRoomAgainIsNotLowLong: the disk was full, so the ledger gave up its reserve.
func TestDiskThatHasRoomAgainIsNotLowLong(t *testing.T) {
	tier.Long(t)
	r, d := filling(t)
	d.leave(0)
	for n := 0; ; n++ {
		r.Tick(1)
		space, err := r.Ledger.Space()
		r.Must(err)
		if space.Reserve == 0 {
			break
		}
		if n > 100 {
			t.Fatal("the reserve was not needed in 100 ticks: the test shows nothing")
		}
	}
	d.leave(4 << 20)
	from := r.Ledger.Head().Size
	r.Tick(20)
	if low, _, _ := lowTicks(r, from); low > 0 || r.State().Quarantine.Active {
		t.Errorf("with room again: expected no anomaly, found %d ticks with a low disk, quarantine %+v",
			low, r.State().Quarantine)
	}
	r.Crash()
}

// TestDiskThatStaysFullEndsTheTickingInOrderAndLosesNothingLong ticks on a full disk until no record
// fits any more. The ledger says so, and all committed records are there.
func TestDiskThatStaysFullEndsTheTickingInOrderAndLosesNothingLong(t *testing.T) {
	tier.Long(t)
	r, d := filling(t)
	untilHolding(r)
	from := r.Ledger.Head().Size
	d.leave(0)
	var halt *loop.HaltError
	for {
		err := r.TryTick(1)
		if err == nil {
			continue
		}
		if !errors.As(err, &halt) || halt.Reason != "LedgerPoisoned" || !errors.Is(err, unix.ENOSPC) {
			t.Fatalf("expected the ledger to be poisoned by a full disk, found %v", err)
		}
		break
	}
	head := r.Ledger.Head()
	if head.Size < from+30 || r.State().Position != (core.Position{}) {
		t.Errorf("expected the exit and some ticks more, found %d records more, holding %s",
			head.Size-from, r.State().Position.Qty)
	}
	t.Logf("%d records fitted after the disk was full", head.Size-from)
	if err := r.Ledger.Close(); err != nil && !errors.Is(err, ledger.ErrPoisoned) {
		t.Log("close: ", err)
	}
	d.leave(4 << 20)
	if v := verified(r); v.Head.Size < head.Size {
		t.Fatalf("%d records were committed, %d are there", head.Size, v.Head.Size)
	}
	goesOn(r, d)
}

// goesOn starts the daemon again, with free space: nothing is lost, and the agent trades again.
func goesOn(r *agenttest.Agent, d *smallDisk) {
	r.T.Helper()
	d.leave(4 << 20)
	from := verified(r).Head.Size
	r.Start()
	r.Tick(40)
	if low, bought, _ := lowTicks(r, from); low > 0 || bought == 0 || r.State().Quarantine.Active {
		r.T.Errorf("with room again: %d ticks with a low disk, %d buys, quarantine %+v",
			low, bought, r.State().Quarantine)
	}
	if r.State().Position.Qty > fixed.MustParse("1") {
		r.T.Errorf("holding %s", r.State().Position.Qty)
	}
	if _, err := replay.Ledger(r.Dir, nil); err != nil {
		r.T.Error(err)
	}
	r.Crash()
}
