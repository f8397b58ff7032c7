package oracle

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// path is a location in a JSON document: $.name, $['any name'], $[0] and $.*, in any depth. $.* is
// the only member of an object, whatever its name. Other forms of JSONPath are rejected.
type path struct {
	text  string
	steps []step
}

// step leads to a member by its name. If isOnly is set, it leads to the only member. If isIndex is
// set, it leads to an element by its index.
type step struct {
	name            string
	index           int
	isIndex, isOnly bool
}

func parsePath(text string) (path, error) {
	p := path{text: text}
	rest, ok := strings.CutPrefix(text, "$")
	for ok && rest != "" {
		var s step
		if s, rest, ok = parseStep(rest); ok {
			p.steps = append(p.steps, s)
		}
	}
	if !ok || len(p.steps) == 0 {
		return path{}, fmt.Errorf("expected a path such as $.result.XETHZUSD.c[0], found %q", text)
	}
	return p, nil
}

// plainName has the characters of a name without quotes, and maxIndexDigits bounds an index. Both
// are as the TauDaemon resource accepts them.
const (
	plainName      = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"
	maxIndexDigits = 9
)

func parseStep(text string) (s step, rest string, ok bool) {
	if inner, quoted := strings.CutPrefix(text, "['"); quoted {
		s.name, rest, ok = strings.Cut(inner, "']")
		return s, rest, ok && s.name != "" && !strings.Contains(s.name, "'")
	}
	if inner, bracket := strings.CutPrefix(text, "["); bracket {
		var digits string
		digits, rest, ok = strings.Cut(inner, "]")
		index, err := strconv.ParseUint(digits, 10, 31)
		s.index = int(index)
		s.isIndex = true
		return s, rest, ok && err == nil && len(digits) <= maxIndexDigits
	}
	if rest, only := strings.CutPrefix(text, ".*"); only {
		return step{isOnly: true}, rest, true
	}
	inner, dot := strings.CutPrefix(text, ".")
	rest = strings.TrimLeft(inner, plainName)
	s.name = inner[:len(inner)-len(rest)]
	return s, rest, dot && s.name != ""
}

// textIn returns the string at the path, or the digits of a number. The document was decoded with
// UseNumber.
func (p path) textIn(document any) (string, error) {
	at := "$"
	for _, s := range p.steps {
		var found bool
		if s.isIndex {
			list, isArray := document.([]any)
			if !isArray {
				return "", fmt.Errorf("expected an array at %s, found %s", at, describe(document))
			}
			at += "[" + strconv.Itoa(s.index) + "]"
			if found = s.index < len(list); found {
				document = list[s.index]
			}
		} else {
			members, isObject := document.(map[string]any)
			if !isObject {
				return "", fmt.Errorf("expected an object at %s, found %s", at, describe(document))
			}
			if s.isOnly {
				if len(members) != 1 {
					return "", fmt.Errorf("expected one member at %s, found %d", at, len(members))
				}
				for name := range members {
					s.name = name
				}
			}
			at += "." + s.name
			document, found = members[s.name]
		}
		if !found {
			return "", fmt.Errorf("the response lacks the field %s", at)
		}
	}
	switch v := document.(type) {
	case json.Number:
		return v.String(), nil
	case string:
		return v, nil
	}
	return "", fmt.Errorf("expected a number or a string at %s, found %s", at, describe(document))
}

func describe(value any) string {
	switch value.(type) {
	case nil:
		return "null"
	case bool:
		return "a boolean"
	case string:
		return "a string"
	case json.Number:
		return "a number"
	case []any:
		return "an array"
	}
	return "an object"
}
