package audit

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file makes sure that a record can be read in only one way. Go's JSON decoder ignores the case of a
// name and merges repeated members, whereas jq and Python do neither, and grep does not decode
// escapes. A forger could otherwise show one value to the audit and another to everyone else.

// maxMembers bounds the search for a repeated name. No object that an agent writes comes near it.
const maxMembers = 256

var plainName = regexp.MustCompile(`^[a-z0-9_]+$`)

// isRecomputed reports whether a replay compares the whole record with the bytes that an agent would write.
func (a *Auditor) isRecomputed(rec *ledger.Record) bool {
	isInput := rec.Kind == ledger.KindBoot || rec.Kind == ledger.KindCommand || rec.Kind == ledger.KindShutdown
	return a.isReplayed() && !isInput
}

// checkSpelling returns an error unless every name in a record is in lowercase and unique in its object,
// and no string has a needless escape. line must be JSON without whitespace, as in every ledger.
func checkSpelling(line []byte) error {
	var names [][]byte // those of the objects that are open, the outermost first
	var objects []int  // where each open object begins in names
	for at := 0; at < len(line); at++ {
		switch line[at] {
		case '{':
			objects = append(objects, len(names))
		case '}':
			names = names[:objects[len(objects)-1]]
			objects = objects[:len(objects)-1]
		case '"':
			text, err := readString(line[at+1:])
			if err != nil {
				return err
			}
			at += len(text) + 1
			if line[at+1] != ':' {
				continue
			}
			if err := checkName(text, names[objects[len(objects)-1]:]); err != nil {
				return err
			}
			names = append(names, text)
		}
	}
	return nil
}

func checkName(name []byte, siblings [][]byte) error {
	switch {
	case !plainName.Match(name):
		return fmt.Errorf("expected names of lowercase letters, digits and underscores, found %.40q", name)
	case slices.ContainsFunc(siblings, func(other []byte) bool { return bytes.Equal(other, name) }):
		return fmt.Errorf("expected each name once in an object, found %.40q twice", name)
	case len(siblings) == maxMembers:
		return fmt.Errorf("expected at most %d members in an object, found more", maxMembers)
	}
	return nil
}

// readString returns the text before the quote that ends a JSON string.
func readString(rest []byte) ([]byte, error) {
	at := 0
	for ; rest[at] != '"'; at++ {
		if rest[at] != '\\' {
			continue
		}
		if escape := rest[at:]; isNeedless(escape) {
			return nil, fmt.Errorf("expected characters that need no escape to have none, found %.6s", escape)
		}
		at++
	}
	return rest[:at], nil
}

// isNeedless reports whether text begins with an escape that an agent never writes. An agent escapes
// only what encoding/json does.
func isNeedless(text []byte) bool {
	if text[1] != 'u' {
		return text[1] == '/'
	}
	code, _ := strconv.ParseUint(string(text[2:6]), 16, 16) // The ledger has checked the digits.
	return code >= ' ' && !slices.Contains([]uint64{'<', '>', '&', '\u2028', '\u2029', '\ufffd'}, code)
}
