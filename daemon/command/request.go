package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	folder = "commands"
	// The endings of a request, of its answer, and of a file on its way to become one of them.
	requestEnd, responseSuffix, tempEnd = ".json", ".done", ".tmp"
	// maxRequest bounds a file and maxText each text in it, in bytes.
	maxRequest, maxText = 16 << 10, 500
)

// Request is a person's request: exactly one of Halt, Flatten and Release.
type Request struct {
	// Halt asks the daemon to stop ticking, and says why.
	Halt string `json:"halt,omitempty"`
	// Flatten asks the daemon to sell its position, and to buy nothing until a release.
	Flatten bool `json:"flatten,omitempty"`
	// Release ends a halt and a Flatten, and releases an incident of the quarantine: Incident, or the
	// present one if Incident is empty.
	Release  bool   `json:"release,omitempty"`
	Incident string `json:"incident,omitempty"`

	name string
}

// Response is the daemon's answer to a request.
type Response struct {
	// Done: the request was carried out. If not, nothing changed, and Text says what was expected and
	// found.
	Done bool   `json:"done"`
	Text string `json:"text"`
}

// check returns what is wrong with a request.
func (o *Request) check() error {
	kinds := 0
	for _, asked := range []bool{o.Halt != "", o.Flatten, o.Release} {
		if asked {
			kinds++
		}
	}
	switch {
	case kinds != 1:
		return errors.New("expected one of halt, flatten and release")
	case o.Incident != "" && !o.Release:
		return errors.New("expected an incident with a release only")
	}
	for _, text := range []string{o.Halt, o.Incident} {
		if len(text) > maxText || !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
			return fmt.Errorf("expected at most %d bytes of text in one line, found %.*q", maxText, maxText, text)
		}
	}
	return nil
}

// parse reads a request, which must be one JSON object with nothing after it.
func parse(b []byte) (o Request, err error) {
	if len(b) > maxRequest {
		return o, fmt.Errorf("expected at most %d bytes", maxRequest)
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&o); err != nil {
		return Request{}, fmt.Errorf("expected a request as JSON: %w", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return Request{}, errors.New("expected one request, found more after it")
	}
	if err := o.check(); err != nil {
		return Request{}, err
	}
	return o, nil
}
