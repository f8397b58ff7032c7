package storytest

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// incident is a quarantine, or a further fault within one, as a tick records it.
type incident struct {
	tick   uint64
	ms     int64
	reason string
}

// Check returns how the history of the ledger in dir differs from taud trades, or which quarantine it lacks.
// It checks the whole ledger, and the periods before and after its middle record.
func Check(ctx context.Context, dir string) error {
	var times []int64
	var incidents []incident
	var last string
	err := records.ReadAll(ctx, dir, func(rec *records.Record) error {
		times = append(times, rec.MS)
		if rec.Kind != ledger.KindTick {
			return nil
		}
		t, err := rec.Glance()
		if err == nil && t.Quarantine.Active && t.Quarantine.Incident != last {
			last = t.Quarantine.Incident
			incidents = append(incidents, incident{t.Tick, rec.MS, string(t.Quarantine.Reason)})
		}
		return err
	})
	if err != nil {
		return err
	}
	middle := times[len(times)/2]
	for _, period := range []records.Period{{}, {UntilMS: middle}, {SinceMS: middle + 1}} {
		s, err := story.Read(ctx, dir, story.Query{Period: period, Now: time.UnixMilli(slices.Max(times))})
		if err == nil {
			err = checkTrades(ctx, dir, s, period)
		}
		// After a clock was set back, a record's time does not show which period has it.
		if err == nil && (slices.IsSorted(times) || period == records.Period{}) {
			err = checkQuarantines(s, period, incidents)
		}
		if err != nil {
			return fmt.Errorf("the history %s: %w", trades.DescribePeriod(period), err)
		}
	}
	return nil
}

// sums is what the entries of a story and the rows of taud trades must agree on.
type sums struct {
	Exits []string
	PnL   fixed.Value
}

func checkTrades(ctx context.Context, dir string, s *story.Story, period records.Period) error {
	list, err := trades.ReadPeriod(ctx, dir, period)
	if err != nil {
		return err
	}
	if diff := cmp.Diff(list, &s.Result, cmp.AllowUnexported(trades.Trade{})); diff != "" {
		return fmt.Errorf("its result (-taud trades +history):\n%s", diff)
	}
	want := sums{PnL: list.RealizedPnL}
	for i := range list.Rows {
		if row := &list.Rows[i]; row.Status == trades.Closed || row.Status == trades.WrittenOff {
			want.Exits = append(want.Exits, row.Reason)
		}
	}
	var got sums
	for _, e := range s.Entries {
		got.PnL += e.PnL
		if e.Closed != nil {
			got.Exits = append(got.Exits, e.Closed.Reason)
		}
		if !strings.HasSuffix(e.Message, ".") || strings.ContainsAny(e.Message, "{}") {
			return fmt.Errorf("expected whole sentences, found %+v", e)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		return fmt.Errorf("its entries (-taud trades +history):\n%s", diff)
	}
	return nil
}

func checkQuarantines(s *story.Story, period records.Period, incidents []incident) error {
	for _, q := range incidents {
		tells := func(e story.Entry) bool {
			return (e.Kind == story.Quarantined || e.Kind == story.Escalated) && e.MS == q.ms && e.Code == q.reason &&
				strings.Contains(e.Message, ", because ")
		}
		if period.Contains(q.ms) && !slices.ContainsFunc(s.Entries, tells) {
			return fmt.Errorf("expected the quarantine of tick %d with its cause %s, found none", q.tick, q.reason)
		}
	}
	return nil
}
