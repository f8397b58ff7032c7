package simulation

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file judges what the owner hears of a broken dependency: the notifications and the heartbeat.

// beatOverdue is when a monitoring service would miss the heartbeat, which is sent every 30 seconds.
const beatOverdue = 50 * time.Second

// aboutPosition has the codes of the alarms that tell what a fault has done to the position. They may
// come in addition to the alarm about the cause.
var aboutPosition = []string{"ExitPending", "NoExchangeStop", "StopUnconfirmed", "Quarantined"}

// alarms is what the notifications add up to.
type alarms struct {
	// open has the text of each alarm without an all-clear, by its code.
	open map[string]string
	// raised and cleared have the code of each alarm and of each all-clear.
	raised, cleared []string
}

func (o *owner) alarms() alarms {
	a := alarms{open: map[string]string{}}
	for i, event := range o.events {
		switch kind, code, _ := strings.Cut(event, ":"); kind {
		case "problem":
			a.open[code] = o.texts[i]
			a.raised = append(a.raised, code)
		case "resolved":
			maps.DeleteFunc(a.open, func(other, _ string) bool {
				return other == code || isSymptom(other) && isSymptom(code) // An outage has one all-clear.
			})
			a.cleared = append(a.cleared, code)
		case "halted":
			a.open[kind] = o.texts[i]
		case "started":
			delete(a.open, "halted")
		}
	}
	return a
}

func isSymptom(code string) bool { return fault.Of(code).Outage == fault.Symptom }

func (a alarms) name(pattern string) bool {
	for _, text := range a.open {
		if regexp.MustCompile("(?i)" + pattern).MatchString(text) {
			return true
		}
	}
	return false
}

func causesAmong(codes []string) []string {
	isAboutPosition := func(code string) bool { return slices.Contains(aboutPosition, code) }
	return slices.DeleteFunc(slices.Clone(codes), isAboutPosition)
}

func (o *owner) beats() bool { return time.Since(o.lastBeat) < beatOverdue }

func (r *dependencyRun) judgeOwnerDuringFault(at time.Duration) error {
	f := r.plan.fault
	a := r.owner.alarms()
	saleFails := r.plan.hitsStop() && r.holding() && r.operator.status().Position.ExitPending
	return cmp.Or(
		expect(a.name(f.alarm), "expected an open alarm that names %q, found %q", f.alarm, r.owner.texts),
		expect(len(causesAmong(a.cleared)) == 0, "expected no all-clear yet, found %q", r.owner.texts),
		expect(!saleFails || a.open["ExitPending"] != "", "expected an alarm about the sale, found %q", r.owner.texts),
		r.judgeHeartbeat(at),
	)
}

func (r *dependencyRun) judgeHeartbeat(at time.Duration) error {
	f := r.plan.fault
	if f.works && !(r.plan.restarts() && f.failsStart != nil && f.failsStart(r.plan)) {
		// Failed probes are an outage, which stops the heartbeat.
		return expect(r.owner.beats() || r.known != nil, "expected a heartbeat, found none")
	}
	return expect(!r.owner.beats() || at < noticeTime+beatOverdue, "expected no heartbeat, found one")
}

func (r *dependencyRun) judgeOwnerAfterRepair() error {
	a := r.owner.alarms()
	if slices.Contains(a.cleared, "Quarantined") { // If a quarantine flaps, its next all-clear waits half an hour.
		delete(a.open, "Quarantined")
	}
	return cmp.Or(
		expect(len(a.open) == 0, "expected an all-clear for each alarm, found %q", r.owner.events),
		r.judgeAlarmCount(a),
		expect(r.owner.beats(), "expected the heartbeat to go on, found none"),
	)
}
