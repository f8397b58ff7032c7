package notify

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file holds the rule for an outage, which shows as several problems in several agents.
//
//  1. Agents whose symptoms begin at about the same time have one outage. A destination gets the first
//     symptom that outlasts its grace, and one all-clear when none of those agents has a symptom. An agent
//     whose symptoms begin later has an outage of its own, so that a delisted market silences no other.
//  2. A stop is queried all the time. One that becomes unconfirmed later has another cause, so that is
//     announced too. So is a failure after the exchange was only slow.
//  3. A side effect is announced only if it outlasts its agent's symptoms by recoveryTime. It also waits
//     while a symptom is only suspected, because some symptoms take longer to be listed than their effects.
//  4. Two faults can begin together by chance. So the message names all agents that have symptoms by then,
//     and symptoms that outlast those of the announcing agent by lingerTime get a message too.

const (
	// An exchange stop that becomes unconfirmed within sameCause of an announced outage counts as
	// part of that outage.
	sameCause = time.Minute
	// An agent whose symptoms begin within joinTime of an announcement has the same outage. That leaves time
	// for a probe to fail, and for its problem to be listed.
	joinTime = 3 * time.Minute
	// lingerTime exceeds the time that the agents of one outage need to recover one after another.
	lingerTime = 5 * time.Minute
	// recoveryTime is how long an outage's side effects, such as a failed preflight, get to clear
	// afterwards. It exceeds the longest pause between two preflights.
	recoveryTime = 90 * time.Second
	// A flapping network gets allClearBurst all-clears at once, and then one in allClearInterval.
	allClearBurst    = 10
	allClearInterval = 15 * time.Minute
)

// outages deduplicates outage notifications across the agents of a process. The zero value is
// ready, and safe for concurrent use.
type outages struct {
	mu sync.Mutex
	// at is keyed by destination.
	at map[string]*destinationOutages
}

// destinationOutages has the outages that one receiver knows of, or may soon, the oldest first.
type destinationOutages struct {
	open      []*outage
	allClears *rate.Limiter
}

// outage is what one receiver has been told about an outage.
type outage struct {
	affected map[*Notifier]bool
	// ended is when the symptoms or the run of each other agent have ended, by its name.
	ended map[string]time.Time
	// announced is the finding that was announced and has had no all-clear yet, or zero.
	announced   finding
	announcedAt time.Time
	alarm       *alarm
	// send queues a notification of sender, the agent that announced the outage, so that the all-clear
	// names the same agent.
	sender *Notifier
	send   func(Notification)
}

// sighting is a symptom of an outage, with the time at which it began.
type sighting struct {
	finding
	since time.Time
}

// lasted reports whether the symptom's grace period has passed at the time by.
func (s *sighting) lasted(by time.Time) bool { return by.Sub(s.since) >= s.grace }

// observe takes an agent's current symptoms, and announces what they change.
func (all *outages) observe(n *Notifier, symptoms []sighting, now time.Time) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if n.narrator != nil {
		all.of("terminal").observe(n, symptoms, now, func(m Notification) { n.narrator.say(m.Text) })
	}
	for _, r := range n.receivers {
		all.of(r.destination()).observe(n, symptoms, now, func(m Notification) { r.send(n.complete(m)) })
	}
}

func (all *outages) of(destination string) *destinationOutages {
	if all.at == nil {
		all.at = map[string]*destinationOutages{}
	}
	if all.at[destination] == nil {
		all.at[destination] = &destinationOutages{
			allClears: rate.NewLimiter(rate.Every(allClearInterval), allClearBurst),
		}
	}
	return all.at[destination]
}

// leave forgets an agent whose run has ended. An outage that only this agent had gets no all-clear,
// because nobody knows that it is over.
func (all *outages) leave(n *Notifier) {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, d := range all.at {
		d.open = slices.DeleteFunc(d.open, func(o *outage) bool { return o.affected[n] && len(o.affected) == 1 })
		for _, o := range d.open {
			o.release(n, time.Now())
			if o.sender == n {
				o.sender = nil
			}
		}
	}
}

func (d *destinationOutages) observe(n *Notifier, symptoms []sighting, now time.Time, send func(Notification)) {
	if len(symptoms) > 0 {
		d.outageOf(n, now).observe(n, symptoms, now, send)
	}
	d.open = slices.DeleteFunc(d.open, func(o *outage) bool {
		if o.sender == nil {
			o.sender = n
			o.send = send
		}
		if len(symptoms) == 0 {
			o.release(n, now)
		}
		switch {
		case len(o.affected) > 0:
			return false
		case o.announced.code == "":
			return true
		case d.allClears.AllowN(now, 1):
			o.send(o.announced.allClear(o.alarm))
			return true
		}
		return false
	})
}

// outageOf returns the outage of an agent that has symptoms. If the symptoms are new, the agent joins an
// outage or begins one.
func (d *destinationOutages) outageOf(n *Notifier, now time.Time) *outage {
	if i := slices.IndexFunc(d.open, func(o *outage) bool { return o.affected[n] }); i >= 0 {
		return d.open[i]
	}
	i := slices.IndexFunc(d.open, func(o *outage) bool { return o.admits(n, now) })
	if i < 0 {
		i = len(d.open)
		d.open = append(d.open, &outage{affected: map[*Notifier]bool{}, ended: map[string]time.Time{}})
	}
	d.open[i].affected[n] = true
	return d.open[i]
}

// admits reports whether symptoms that begin now belong to the outage.
func (o *outage) admits(n *Notifier, now time.Time) bool {
	recent := o.announced.code == "" || now.Sub(o.announcedAt) <= joinTime
	relapse := now.Sub(o.ended[n.about.Agent]) <= joinTime
	flapping := len(o.affected) == 0 // Its all-clear is held back.
	return recent || relapse || flapping
}

// release notes that an agent no longer has the outage, if it had.
func (o *outage) release(n *Notifier, now time.Time) {
	if o.affected[n] {
		delete(o.affected, n)
		o.ended[n.about.Agent] = now
	}
}

// observe takes the symptoms of one of the affected agents.
func (o *outage) observe(n *Notifier, symptoms []sighting, now time.Time, send func(Notification)) {
	for _, s := range symptoms {
		anotherCause := s.code == stopUnconfirmed && s.since.Sub(o.announcedAt) > sameCause
		worse := o.announced.code == string(fault.VenueSlow) && fault.Of(s.code).Consequence.StopsHeartbeat
		known := o.announced.code != "" && !anotherCause && !worse && !o.lingers(now)
		if known || !s.lasted(now) {
			continue
		}
		o.alarm = cmp.Or(o.alarm, &alarm{})
		o.announced = s.finding
		o.announcedAt = now
		o.sender = n
		o.send = send
		m := s.beginning(o.alarm)
		m.Text += o.others(n)
		send(m)
	}
}

// lingers reports whether the agent that announced the outage has long recovered.
func (o *outage) lingers(now time.Time) bool {
	if o.sender == nil || o.affected[o.sender] {
		return false
	}
	recovered, found := o.ended[o.sender.about.Agent]
	return found && now.Sub(recovered) >= lingerTime
}

// others returns a sentence that names the affected agents other than n, or "".
func (o *outage) others(n *Notifier) string {
	var names []string
	for other := range o.affected {
		if other != n {
			names = append(names, other.about.Agent)
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	return " The outage also affects " + strings.Join(names, ", ") + "."
}
