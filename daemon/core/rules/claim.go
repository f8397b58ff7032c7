package rules

import (
	"slices"
	"strings"
)

// claim is a property that the owner wants proved of a rule. Its form is "after A, B: blocked",
// "after A, B: allowed" or "never A, B".
//
// Any history may come before A. From A on, time passes only at a "wait", and an event of a kind
// that the claim names occurs only where it is named. All sales count as one kind. A claim may omit
// the buy before a named sale, and the sale before a named buy.
type claim struct {
	words      []word
	then       string // blocked or allowed; empty for never
	namedKinds Kind
}

// word is one step of the scenario that a claim describes, such as A or B in "after A, B: blocked".
// It is an event, a fact that the rule tests, or a wait.
type word struct {
	kind Kind
	fact uint8 // a bit mask over the rule's facts
	wait bool
	// implied is the buy or sell that may occur before this step without the claim naming it.
	implied Kind
}

// maxWords is the most steps in a claim's scenario. node.matched has 16 bits: one for each step,
// and one for "nothing matched yet".
const maxWords = 15

func (r *Rule) parseClaim(text string) (*claim, error) {
	s := newScanner(text)
	c := &claim{namedKinds: newDay}
	never := s.take("never")
	if !never && !s.take("after") {
		s.expected(`"after A, B: blocked", "after A, B: allowed" or "never A, B"`, "")
	}
	for more := true; more; more = s.take(",") {
		if len(c.words) == maxWords {
			s.fail("expected at most %d words: use a fact of the rule in place of many events", maxWords)
		}
		c.words = append(c.words, r.parseWord(s))
	}
	if !never {
		if !s.take(":") {
			s.expected(`",", ": blocked" or ": allowed"`, "")
		}
		if s.token != "blocked" && s.token != "allowed" {
			s.expected("blocked or allowed", "")
		}
		c.then = s.next()
	}
	if s.token != "" {
		s.expected("the end of the claim", "")
	}
	var implied Kind
	for i := range slices.Backward(c.words) {
		w := &c.words[i]
		c.namedKinds |= w.kind
		switch {
		case w.kind == Bought:
			implied = sold
		case w.kind&(sold|Stopped) != 0:
			implied = Bought
			c.namedKinds |= sold
		}
		w.implied = implied
	}
	return c, s.err
}

func (r *Rule) parseWord(s *scanner) word {
	if s.take("wait") {
		return word{wait: true}
	}
	if kind := eventNamed(s.token); kind != 0 {
		s.next()
		return word{kind: kind}
	}
	ahead := *s
	text := ahead.fact().text
	choices := slices.Concat(eventNames, []string{"wait"})
	for i := range r.facts {
		f := &r.facts[i]
		if f.text == text && ahead.err == nil {
			*s = ahead
			return word{fact: 1 << i}
		}
		if f.form != event && f.form != within {
			choices = append(choices, f.text)
		}
	}
	s.expected("an event, wait, or a fact as the rule has it", ": write one of "+strings.Join(choices, ", "))
	return word{}
}

// follow returns the new node.matched, which tracks how much of the claim's scenario has occurred,
// after the transition m. in is the bit mask of the facts that were true at m.
func (c *claim) follow(matched uint16, m *move, in uint8) uint16 {
	takesTime := m.action != actionStep || m.kind == newDay
	next := uint16(1)
	for i := range len(c.words) + 1 {
		if !has(matched, i) {
			continue
		}
		var w word
		if i < len(c.words) {
			w = c.words[i]
		}
		if m.kind&w.kind != 0 || in&w.fact != 0 || w.wait && m.action == actionWait {
			next |= 2 << i
		}
		keepsMatch := m.kind&c.namedKinds == 0 || m.kind&w.implied != 0
		if takesTime {
			keepsMatch = i > 0 && c.words[i-1].wait // a wait may end at any time of any day
		}
		if keepsMatch {
			next |= 1 << i
		}
	}
	return next
}
