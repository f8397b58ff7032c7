package dashboard

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// This file holds the list of signals and orders.

// activity is a signal and its outcome, over consecutive ticks with the same message. Each request for
// approval is an activity of its own.
type activity struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	// Since is the Unix time in milliseconds of the first record.
	Since int64 `json:"since"`
	// Kind is idle, denied, an order's side, or the venue's result.
	Kind string `json:"kind"`
	Text string `json:"text"`
	// code is explain.Explanation.Code, or the ID of an outcome's order or of a request.
	code string
	// superseded, if set, replaces Text once a later activity follows.
	superseded string
	// request is set for the row of a request.
	request *explain.RequestOutcome
}

// explained returns the activity of a tick or a step.
func explained(tick uint64, kind string, why explain.Explanation) activity {
	return activity{
		From: tick, To: tick, Kind: kind, Text: why.Text(), code: why.Code, superseded: why.Superseded().Text(),
	}
}

// addActivity adds an activity. If the last one has the same kind and code, it is extended.
func (p *Page) addActivity(s activity) {
	s.Since = p.recordMS
	if len(p.activities) > 0 && p.activities[0].Kind == s.Kind && p.activities[0].code == s.code {
		s.From = p.activities[0].From
		s.Since = p.activities[0].Since
		p.activities[0] = s
		return
	}
	if len(p.activities) == maxActivities {
		p.activities = p.activities[:maxActivities-1]
	}
	p.activities = append([]activity{s}, p.activities...)
}

// followRequest applies a tick to the latest request for approval, and gives a new request its row.
func (p *Page) followRequest(t *core.Tick) {
	*p.request = p.request.AfterTick(t)
	if next, ok := p.request.Next(t); ok {
		p.request = &next
		p.addActivity(activity{From: t.Tick, Kind: "denied", code: next.ID, request: p.request})
	}
	i := slices.IndexFunc(p.activities, func(a activity) bool { return a.request == p.request })
	if i >= 0 && t.Request != nil {
		p.activities[i].To = t.Tick
		p.activities[i].Text = p.units.Tick(t).Text()
	}
}

// activitiesAt returns the rows with the texts that are true at the time now. The caller holds p.mu.
func (p *Page) activitiesAt(now time.Time) []activity {
	rows := slices.Clone(p.activities)
	for i := range rows {
		row := &rows[i]
		if i > 0 && row.superseded != "" {
			row.Text = row.superseded
		}
		if i == 0 && row.request == nil && p.last.Tick != nil {
			row.Text = explain.Sentences(row.Text, p.units.WaitExpired(p.last.Tick, now.UnixMilli()))
		}
		if row.request != nil {
			if outcome := row.request.At(now.UnixMilli()); !outcome.Open() {
				row.Text = p.units.RequestOutcome(outcome)
			}
		}
		row.Text = plain(row.Text)
	}
	return rows
}
