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

// Request is a manual request. Exactly one of Halt, Pause, Flatten, Release, Approve and Resolve is set.
type Request struct {
	// Halt asks the daemon to stop ticking. Its value is the reason.
	Halt string `json:"halt,omitempty"`
	// Pause asks the daemon to buy nothing until a resume. Flatten also sells its position.
	Pause   bool `json:"pause,omitempty"`
	Flatten bool `json:"flatten,omitempty"`
	// Release is the verb resume. It ends the comma-separated incidents of Incident, or the current
	// ones if that is empty.
	Release  bool   `json:"release,omitempty"`
	Incident string `json:"incident,omitempty"`
	// Serial is that of the annotation that has the same verb, or 0. Only the first to arrive counts.
	Serial int64 `json:"serial,omitzero"`
	// Approve is the ID of the buy to approve, and By the name that the sender gives.
	Approve string `json:"approve,omitempty"`
	By      string `json:"by,omitempty"`
	// Resolve states the outcome of an order whose status is unknown.
	Resolve core.Resolution `json:"resolve,omitzero"`

	name string
}

// Queued reports whether the request came from an Inbox, which awaits its response.
func (o *Request) Queued() bool { return o.name != "" }

// Response is the daemon's response to a request.
type Response struct {
	// Done is true if the request took effect. Otherwise Text explains why not.
	Done bool   `json:"done"`
	Text string `json:"text"`
}

// NothingToResume is the whole text of the response to a resume, if nothing keeps the agent from trading.
const NothingToResume = "nothing to resume: there is no pause, flatten, halt or quarantine"

// check validates the request.
func (o *Request) check() error {
	kinds := 0
	for _, asked := range []bool{o.Halt != "", o.Pause, o.Flatten, o.Release, o.Approve != "", o.Resolve != core.Resolution{}} {
		if asked {
			kinds++
		}
	}
	switch {
	case kinds != 1:
		return errors.New("expected one of pause, flatten, halt, resume, approve and resolve")
	case o.Resolve != core.Resolution{} && (o.Resolve.ID == "" || o.Resolve.By == ""):
		return errors.New("expected a resolution with an order ID and the name of who states it")
	case o.Incident != "" && !o.Release:
		return errors.New("expected an incident only with a resume")
	}
	for _, text := range []string{o.Halt, o.Incident, o.Approve, o.By, o.Resolve.ID, o.Resolve.By} {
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
