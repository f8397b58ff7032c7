package strategy

import (
	"bytes"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file parses the body of a webhook.

// partialExitKeys are the keys with which a sender may ask to sell only a part: ours, and those that are common
// in the alerts for other trading bots.
var partialExitKeys = []string{"size", "amount", "hold", "share", "percent", "quantity", "qty", "contracts"}

// example is what errors show to a sender.
const example = `{"want": "long", "id": "a-new-one", "why": "because"}`

// ParsePushed parses a pushed proposal: a JSON object, or the fields of a form. Errors name the
// invalid field.
func ParsePushed(body []byte) (core.Proposal, error) {
	s, err := decodePushed(bytes.TrimSpace(body))
	if err != nil {
		return core.Proposal{}, fmt.Errorf("invalid JSON, expected a body such as %s (%w)", example, err)
	}
	want, _ := s.text("want") // proposal reports another type
	for _, key := range partialExitKeys {
		if want == "sell" && s[key] != nil {
			return core.Proposal{}, fmt.Errorf("%s: expected none with want sell, which sells the whole position; "+
				`to sell half of it, send {"want": "keep", "hold": 0.5}`, key)
		}
	}
	// taud sells only what it holds. A "buy" is no long, because it may close the sender's short.
	if want == "short" || want == "sell" {
		s["want"] = string(core.Flat)
	}
	p, err := s.proposal("id")
	if errors.Is(err, errWant) {
		return core.Proposal{}, fmt.Errorf("%w, found %s; an example proposal is %s", err, quoted(want), example)
	}
	if err != nil {
		return core.Proposal{}, err
	}
	p.ID, err = s.text("id")
	if err != nil {
		return core.Proposal{}, err
	}
	if len(p.ID) > maxID || !utf8.ValidString(p.ID) ||
		strings.ContainsFunc(p.ID, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return core.Proposal{}, fmt.Errorf("id: expected at most %d printable bytes, found %s", maxID, quoted(p.ID))
	}
	return p, nil
}

// decodePushed decodes a JSON object or a form. An invalid form has no fields.
func decodePushed(body []byte) (signal, error) {
	if bytes.HasPrefix(body, []byte{'{'}) {
		return decodeSignal(body)
	}
	fields := map[string]any{}
	if form, err := url.ParseQuery(string(body)); err == nil {
		for name, values := range form {
			fields[name] = values[len(values)-1]
		}
	}
	return newSignal(fields), nil
}

// quoted quotes and truncates a sender's value for an error.
func quoted(s string) string {
	if s == "" {
		return "nothing"
	}
	return strconv.Quote(s[:min(len(s), maxID)])
}
