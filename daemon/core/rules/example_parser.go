package rules

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file parses the steps of an example:
//
//	example = "# example:" step { "," step }
//	step    = [ N "x" ] [ duration ] { change | level value } [ "->" result ]
//	change  = "bought" | sale | "quarantined" | "released" | "stale" | "fresh"
//	sale    = "sold" | "won" | "lost" | "stopped" | "timed_out" | "burned"
//	level   = "gain" | "profit" | "day_loss" | "spread" | "price"
//	result  = "allowed" | "blocked" | "sells" | "holds"

// maxExampleSteps bounds the steps of one example, with their repetitions. Their events fit the
// journal.
const maxExampleSteps = 256

var (
	saleWords   = []string{"sold", "won", "lost", "stopped", "timed_out", "burned"}
	changeWords = slices.Concat([]string{"bought"}, saleWords, []string{"quarantined", "released", "stale", "fresh"})
	levelWords  = []string{"gain", "profit", "day_loss", "spread", "price"}
	results     = []string{"allowed", "blocked", "sells", "holds"}

	// opposites are the changes that can't be in one step.
	opposites = [][2]string{{"won", "lost"}, {"burned", "lost"}, {"stale", "fresh"}, {"quarantined", "released"}}

	// units maps the names of units to their symbols.
	units = map[string]string{
		"%": "%", "x": "x", "ms": "ms",
		"s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
		"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m",
		"h": "h", "hr": "h", "hrs": "h", "hour": "h", "hours": "h",
		"d": "d", "day": "d", "days": "d",
	}
)

// exampleStep is a step of an example. It waits, makes its changes and runs a tick, times times.
type exampleStep struct {
	times   int
	waitMS  int64
	changes []string
	levels  map[string]fixed.Value
	want    string // one of results, or ""
}

func (s *exampleStep) has(change string) bool { return slices.Contains(s.changes, change) }

func (s *exampleStep) hasSale() bool { return slices.ContainsFunc(saleWords, s.has) }

// splitSteps returns the texts of an example's steps.
func splitSteps(text string) (steps []string) {
	for step := range strings.SplitSeq(strings.TrimRight(strings.TrimSpace(text), "."), ",") {
		if step = strings.TrimSpace(step); step != "" {
			steps = append(steps, step)
		}
	}
	return steps
}

// splitWords returns the words of a step. It joins a number and its unit, so "1 hour" becomes "1h".
func splitWords(step string) (words []string) {
	const number = "0123456789.+-"
	for _, word := range strings.Fields(strings.ReplaceAll(step, arrow, " "+arrow+" ")) {
		last := len(words) - 1
		if last >= 0 && units[word] != "" && strings.Trim(words[last], number) == "" {
			word = words[last] + word
			words = words[:last]
		}
		if unit := strings.TrimLeft(word, number); unit != word && units[unit] != "" {
			word = strings.TrimSuffix(word, unit) + units[unit]
		}
		words = append(words, strings.TrimPrefix(word, "+"))
	}
	return words
}

func isNumeric(word string) bool { return word != "" && word[0] >= '0' && word[0] <= '9' }

// parseStep parses a step in lower case, with plain punctuation.
func parseStep(text string) (s exampleStep, err error) {
	words := splitWords(text)
	if i := slices.Index(words, arrow); i >= 0 {
		if s.want, err = parseResult(words[i+1:]); err != nil {
			return s, err
		}
		words = words[:i]
	}
	if words, err = s.parseTiming(words); err != nil {
		return s, err
	}
	if err := s.parseChanges(words); err != nil {
		return s, err
	}
	for _, pair := range opposites {
		if s.has(pair[0]) && s.has(pair[1]) {
			return s, fmt.Errorf("%s and %s can't happen at once: put a comma between them", pair[0], pair[1])
		}
	}
	return s, nil
}

func parseResult(words []string) (string, error) {
	switch {
	case len(words) == 0:
		return "", errors.New("expected a result after ->, found nothing" + suggest("", results))
	case !slices.Contains(results, words[0]):
		return "", fmt.Errorf("expected a result after ->, found %q%s", words[0], suggest(words[0], results))
	case len(words) > 1:
		return "", fmt.Errorf("expected a comma or the end after %s, found %q", words[0], words[1])
	}
	return words[0], nil
}

// parseTiming parses the repetitions and the wait with which words begin, and returns the rest.
func (s *exampleStep) parseTiming(words []string) (rest []string, err error) {
	s.times = 1
	if len(words) > 0 && isNumeric(words[0]) && strings.HasSuffix(words[0], "x") {
		s.times, err = strconv.Atoi(strings.TrimSuffix(words[0], "x"))
		if err != nil || s.times < 1 || s.times > maxExampleSteps {
			return nil, fmt.Errorf("expected a repetition from 1x to %dx, found %q", maxExampleSteps, words[0])
		}
		words = words[1:]
	}
	wait := ""
	for ; len(words) > 0 && isNumeric(words[0]); words = words[1:] {
		wait += words[0]
		if s.waitMS, err = parseDuration(wait); err != nil {
			return nil, err
		}
	}
	return words, nil
}

func (s *exampleStep) parseChanges(words []string) error {
	s.levels = map[string]fixed.Value{}
	for i := 0; i < len(words); i++ {
		word := words[i]
		_, isSet := s.levels[word]
		switch {
		case isSet || s.has(word):
			return fmt.Errorf("found %s twice in one step: put a comma between them", word)
		case slices.Contains(changeWords, word):
			s.changes = append(s.changes, word)
		case slices.Contains(levelWords, word):
			i++
			value, err := parseLevel(word, strings.Join(words[i:min(i+1, len(words))], ""))
			if err != nil {
				return err
			}
			s.levels[word] = fixed.Value(value)
		default:
			return unknownWord(word)
		}
	}
	return nil
}

func parseLevel(name, text string) (int64, error) {
	if name != "price" && name != "profit" {
		return parseShare(text)
	}
	value, err := parseAmount(text)
	if err != nil || name == "price" && value <= 0 {
		return 0, fmt.Errorf("expected an amount such as price 90 or profit -50, found %q", text)
	}
	return value, nil
}

func unknownWord(word string) error {
	switch {
	case isNumeric(word):
		return fmt.Errorf("a step begins with its wait: put a comma before %q", word)
	case slices.Contains(results, word):
		return fmt.Errorf("expected -> before %s", word)
	case word == "new_day":
		return errors.New("a new day begins by itself: wait until midnight UTC, as with 24h")
	}
	return fmt.Errorf("expected an event or a value, found %q%s", word,
		suggest(word, slices.Concat(changeWords, levelWords)))
}
