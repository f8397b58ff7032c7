package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file holds the rule for a price source that fails or disagrees. Every status names it at once, as of
// the latest reading, which may be a day newer than the last tick. It becomes a problem only once it has lasted.

const (
	// sourceDownAfter outlasts a provider's maintenance, which needs nobody while the other sources work.
	sourceDownAfter = 6 * time.Hour
	// sourceRefusedAfter replaces it for a failure that only the user can end.
	sourceRefusedAfter = 5 * time.Minute
)

// sourceStates has what the latest reading has shown of each price source.
type sourceStates struct {
	// readMS is the Unix time of that reading.
	readMS int64
	// all has an entry for each source. Snapshots share it, so it is replaced and never modified.
	all    []Source
	faults explain.SourceFaults
	// since has the beginning of each fault, and refusedSince its first refusal, by the name of its source.
	since, refusedSince map[string]time.Time
	// down names the sources whose fault has become a problem. It stays one until the source works.
	down []string
}

// note takes a reading of the sources and its faults at the time now. It dates the faults.
func (s *sourceStates) note(reading *loop.SourceReading, faults explain.SourceFaults, now time.Time) {
	if s.since == nil {
		s.since = map[string]time.Time{}
		s.refusedSince = map[string]time.Time{}
	}
	works := func(name string, _ time.Time) bool { return faults.Of(name) == nil }
	maps.DeleteFunc(s.since, works)
	maps.DeleteFunc(s.refusedSince, works)
	var down []string
	for i := range faults {
		f := &faults[i]
		if s.since[f.Name].IsZero() {
			s.since[f.Name] = now
		}
		if f.Remedy != "" && s.refusedSince[f.Name].IsZero() {
			s.refusedSince[f.Name] = now
		}
		f.Since = s.since[f.Name].UTC().Format("2 Jan 15:04 UTC")
		refused := f.Remedy != "" && now.Sub(s.refusedSince[f.Name]) >= sourceRefusedAfter
		if refused || now.Sub(s.since[f.Name]) >= sourceDownAfter || slices.Contains(s.down, f.Name) {
			down = append(down, f.Name)
		}
	}
	s.readMS = reading.MS
	s.all = sourcesOf(reading, faults)
	s.faults = faults
	s.down = down
}

// sourcesOf returns the state of each source of a reading.
func sourcesOf(reading *loop.SourceReading, faults explain.SourceFaults) []Source {
	all := make([]Source, len(reading.Quotes))
	for i := range reading.Quotes {
		q := &reading.Quotes[i]
		s := &all[i]
		*s = Source{Name: q.Source, OK: true, ReceivedMillis: q.Received, Streamed: q.Streamed}
		if f := faults.Of(q.Source); f != nil {
			s.OK = false
			s.Why = cmp.Or(f.Failure, f.Limit)
			s.Remedy = f.Remedy
			s.Since = f.Since
		}
		if q.Server != 0 {
			s.ClockAheadMillis = new(q.Clock().AheadMS())
		}
		if q.Err != "" {
			continue
		}
		s.Price = q.Price.String()
		s.PublishedMillis = q.Published
		s.AgeMillis = new(reading.MS - q.Published)
		if q.Confidence != 0 {
			s.Confidence = q.Confidence.String()
		}
	}
	return all
}

// check returns the check for the problem SourceDown.
func (s *sourceStates) check(now time.Time) check {
	c := check{code: fault.SourceDown, room: v1alpha1.MaxLongTextBytes}
	if len(s.down) > 0 {
		c.detail = s.faults.String()
		c.age = now.Sub(s.since[s.down[0]])
	}
	return c
}

// report returns Report.Sources.
func (s *sourceStates) report() v1alpha1.SourcesReport {
	var fresh []string
	for i := range s.all {
		if s.all[i].OK {
			fresh = append(fresh, s.all[i].Name)
		}
	}
	return v1alpha1.SourcesReport{
		Fresh:    clipped(cmp.Or(strings.Join(fresh, ", "), "none")),
		Faults:   clip.Bytes(explain.Enclosed(s.faults.String()), v1alpha1.MaxLongTextBytes),
		Unquoted: clip.Bytes(s.faults.Unquoted(), reportedText),
	}
}

// noteSources takes a reading, unless it has that one already. It logs each fault that begins, unless the
// quorum is lost, because that has a warning of its own.
func (r *Reporter) noteSources(boot *core.Boot, reading *loop.SourceReading) {
	if reading.MS == r.sources.readMS || len(reading.Quotes) == 0 {
		return
	}
	faults := explain.UnitsAt(boot).SourceFaults(&boot.Params.Freshness, reading.Quotes, reading.MS)
	r.nameUnlistedSources(faults)
	for _, f := range faults {
		if r.sources.faults.Of(f.Name) == nil && !reading.NoQuorum && r.sourceLog.Allow() {
			logging.Warn(r.log, "a price source is not used",
				"source", f.Name, "detail", sentences(explain.SourceFaults{f}.String()))
		}
	}
	r.sources.note(reading, faults, time.Now())
}
