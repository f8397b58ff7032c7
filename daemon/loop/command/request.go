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

	"github.com/taudaemon/taudaemon/daemon/core"
)

const (
	folder = "commands"
	// File extensions of a request, its response, and a temporary file.
	requestEnd, responseSuffix, tempEnd = ".json", ".done", ".tmp"
	// maxRequest bounds a file and maxText each text in it, in bytes.
	maxRequest, maxText = 16 << 10, 500
)

// Request is a manual request. Exactly one of Halt, Flatten, Release and Resolve is set.
type Request struct {
	// Halt asks the daemon to stop ticking. Its value is the reason.
	Halt string `json:"halt,omitempty"`
	// Flatten asks the daemon to sell its position, and to buy nothing until a release.
	Flatten bool `json:"flatten,omitempty"`
	// Release ends a Halt or a Flatten, and releases a quarantine: the one named by Incident, or
	// the current one if Incident is empty.
	Release  bool   `json:"release,omitempty"`
	Incident string `json:"incident,omitempty"`
	// Resolve states the outcome of an order whose status is unknown.
	Resolve core.Resolution `json:"resolve,omitzero"`

	name string
}

// Response is the daemon's response to a request.
type Response struct {
	// Done is true if the request took effect. Otherwise Text explains why not.
	Done bool   `json:"done"`
	Text string `json:"text"`
}

// check validates the request.
func (o *Request) check() error {
	kinds := 0
	for _, asked := range []bool{o.Halt != "", o.Flatten, o.Release, o.Resolve != core.Resolution{}} {
		if asked {
			kinds++
		}
	}
	switch {
	case kinds != 1:
		return errors.New("expected one of halt, flatten, release and resolve")
	case o.Resolve != core.Resolution{} && (o.Resolve.ID == "" || o.Resolve.By == ""):
		return errors.New("expected a resolution with an order ID and the name of who states it")
	case o.Incident != "" && !o.Release:
		return errors.New("expected an incident only with a release")
	}
	for _, text := range []string{o.Halt, o.Incident, o.Resolve.ID, o.Resolve.By} {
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
		return Request{}, errors.New("unexpected data after the request")
	}
	if err := o.check(); err != nil {
		return Request{}, err
	}
	return o, nil
}
