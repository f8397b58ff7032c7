package rules

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// This file holds what is special about a rule that has a file of its own, next to the specs.

// IsFile reports whether the rule with this name comes from a file. Such a rule has the file's name,
// and the name of a rule in a manifest can't contain a dot.
func IsFile(name string) bool { return strings.HasSuffix(name, ".tau") }

// IsFact reports whether the path of an input names a fact.
func IsFact(path string) bool {
	_, err := parseFact(path)
	return err == nil
}

// UnknownAgent returns the settings for a rule file that is checked without its agent: ticks of
// a second and any spread, with which the most facts can be true. zone is Agent.Zone.
func UnknownAgent(zone func(string) Zone) *Agent {
	return &Agent{TickMS: 1000, MaxSpreadBps: 10_000, Zone: zone}
}

// CheckFile returns the rule of a file, or the first mistake that can be found without knowing
// its agent.
func CheckFile(name, text string, zone func(string) Zone) (Rule, error) {
	r, _, err := compile(&Source{Name: name, Tau: text}, UnknownAgent(zone))
	return r, err
}

// checkFileText refuses the texts that only a file can have. A boot record is JSON, so it would store
// another text in place of invalid UTF-8, and the ledger would not replay.
func checkFileText(text string) error {
	switch {
	case text == "":
		return errors.New("expected a rule with the output ofire, found an empty file")
	case !utf8.ValidString(text):
		return errors.New("expected text in UTF-8, found another encoding")
	}
	return nil
}

// CheckLookback returns an error if the rule looks back more than one step. Its author probably
// counts ticks, and gets a shorter pause than intended.
func (r *Rule) CheckLookback() error {
	back := r.program.Info().Lookback
	if back <= 1 {
		return nil
	}
	return fmt.Errorf("[t-%d] does not mean %[1]d ticks ago, because a rule also steps at each event and each "+
		`new day: look back only to [t-1], and for a pause read an input such as file("within(ostart, 24h)")`, back)
}
