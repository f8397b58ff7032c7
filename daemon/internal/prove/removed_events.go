package prove

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// A mistake in a spec can leave every property true and still remove a behavior: a kernel that sells
// after one tick is safe. So edited specs must reach every event that the bundled ones reach, unless
// a comment in one of the nine accepts the loss by name:
//
//	# accept: never a burn

// bundledReach reports whether the bundled specs reach an event under these limits, with either
// kernel. A search of its own would double the cost of a proof, so the tests that prove the bundled
// specs check this function against what they reach.
func (l Limits) bundledReach(e Event) bool {
	switch e {
	case AutoQuarantine:
		return !l.ManualRelease
	case TargetSale, FailureSale, StopSale:
		// After one tick the time is always up, so no sale has another cause alone.
		return l.MaxPositionTicks > 1
	}
	return true
}

// acceptance is one name in a comment that accepts a removed event. place is its file and line.
type acceptance struct{ place, event string }

var (
	// acceptComment matches a line whose comment begins with "accept:" or "accept never".
	acceptComment = regexp.MustCompile(`^[^#]*#+ ?(accept(?: ?:| never\b).*)`)
	// acceptedName matches one entry of such a comment, and captures the name.
	acceptedName = regexp.MustCompile(`^(?:accept ?:? ?)?never (.*)`)
)

// acceptancesIn returns what the comments of the specs accept. Letter case, white space and a final
// period don't count. A comment may list several names, as the report does.
func acceptancesIn(set [SpecCount]core.Spec) (all []acceptance) {
	for _, spec := range set {
		for i, line := range strings.Split(strings.ToLower(spec.Text), "\n") {
			comment := acceptComment.FindStringSubmatch(strings.Join(strings.Fields(line), " "))
			if comment == nil {
				continue
			}
			for entry := range strings.FieldsFuncSeq(comment[1], func(r rune) bool { return r == ',' || r == '#' }) {
				entry = strings.Trim(entry, " .")
				if name := acceptedName.FindStringSubmatch(entry); name != nil {
					entry = name[1]
				}
				if entry != "" {
					all = append(all, acceptance{fmt.Sprintf("%s:%d", spec.Name, i+1), entry})
				}
			}
		}
	}
	return all
}

// findRemoved sets Removed and Notes from Reached and Never. It does nothing if the specs never buy,
// because no comment can accept that.
func (r *Report) findRemoved(set [SpecCount]core.Spec) {
	if r.Vacuous != "" {
		return
	}
	var accepted events
	for _, a := range acceptancesIn(set) {
		at := slices.IndexFunc(eventNames[:], func(name string) bool { return strings.EqualFold(name, a.event) })
		switch {
		case at < 0:
			r.Notes = append(r.Notes, fmt.Sprintf(`%s: the comment has no effect: expected "accept: never" and `+
				`the name of an event, such as %q, found %q`, a.place, BurnOrder, a.event))
		case slices.Contains(r.Reached, eventNames[at]):
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %s can still happen: remove the comment that accepts its "+
				"loss, because it would hide a later mistake", a.place, Event(at)))
		default:
			accepted.add(Event(at), true)
		}
	}
	for e := range keptAfter {
		if len(r.Edited) > 0 && r.Limits.bundledReach(e) && slices.Contains(r.Never, e.String()) && !accepted.has(e) {
			r.Removed = append(r.Removed, e.String())
		}
	}
}

// ExplainRemoved returns why Removed fails the proof, or "" if Removed is empty. The last lines are
// the comments that would accept the removed events.
func (r *Report) ExplainRemoved() string {
	if len(r.Removed) == 0 {
		return ""
	}
	text := fmt.Sprintf("your edit of %s removes what the bundled specs can do: %s. ",
		strings.Join(r.Edited, ", "), strings.Join(r.Removed, ", "))
	if slices.Contains(r.Removed, TimeoutSale.String()) {
		text += "Your specs always sell before the holding time is up. "
	}
	text += fmt.Sprintf("If that is a mistake, correct the edit. If you mean it, add this at the top of %s:",
		r.Edited[len(r.Edited)-1])
	for _, event := range r.Removed {
		text += "\n# accept: never " + event
	}
	return text
}
