package simulation

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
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
			delete(a.open, code)
			a.cleared = append(a.cleared, code)
		case "halted":
			a.open[kind] = o.texts[i]
		case "started":
			delete(a.open, "halted")
		}
	}
	return a
}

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
	beats := r.owner.beats()
	works := f.works && !(r.plan.restarts() && f.failsStart != nil && f.failsStart(r.plan))
	saleFails := r.plan.hitsStop() && r.holding() && r.operator.status().Position.ExitPending
	return cmp.Or(
		expect(a.name(f.alarm), "expected an open alarm that names %q, found %q", f.alarm, r.owner.texts),
		expect(len(causesAmong(a.cleared)) == 0, "expected no all-clear yet, found %q", r.owner.texts),
		expect(!saleFails || a.open["ExitPending"] != "", "expected an alarm about the sale, found %q", r.owner.texts),
		expect(beats == works || at < noticeTime+beatOverdue, "expected a heartbeat: %t, found %t", works, beats),
	)
}

func (r *dependencyRun) judgeOwnerAfterRepair() error {
	a := r.owner.alarms()
	if slices.Contains(a.cleared, "Quarantined") { // If a quarantine flaps, its next all-clear waits half an hour.
		delete(a.open, "Quarantined")
	}
	// A restarted daemon does not know what the last one has announced.
	causes := 1
	if r.plan.fault.then != nil || r.plan.restartAfter > 0 {
		causes = 2
	}
	return cmp.Or(
		expect(len(a.open) == 0, "expected an all-clear for each alarm, found %q", r.owner.events),
		expect(len(causesAmong(a.raised)) <= causes, "expected one alarm for a cause, found %q", r.owner.texts),
		expect(len(causesAmong(a.cleared)) <= causes, "expected one all-clear, found %q", r.owner.events),
		expect(r.owner.beats(), "expected the heartbeat to go on, found none"),
	)
}
