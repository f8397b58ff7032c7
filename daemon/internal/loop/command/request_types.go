package command

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
)

const (
	folder = "commands"
	// These are the file extensions of a request, its response, and a temporary file.
	requestEnd     = ".json"
	responseSuffix = ".done"
	tempEnd        = ".tmp"
	// maxRequest limits the size of a request file, and maxText each text in it, in bytes.
	maxRequest = 16 << 10
	maxText    = 500
)

// Request is a manual request. Exactly one of Control, Approve, Deny and Resolve is set.
type Request struct {
	Control controlcmd.Name `json:"verb,omitempty"`
	// Argument is the reason for a halt, or the comma-separated incidents that a resume ends. A resume
	// without one ends the current pause, flatten or halt, and no quarantine. See also
	// controlcmd.WithNewBudget. For a reduce, it is a controlcmd.Reduction, and for a keep-coins a
	// controlcmd.Position. A flatten may have controlcmd.UnlessHalted.
	Argument string `json:"argument,omitempty"`
	// Serial is set if the same control command was also sent as an annotation, and is that annotation's
	// serial number. Only the copy that arrives first is applied.
	Serial int64 `json:"serial,omitzero"`
	// Approve or Deny is the ID of a buy that awaits approval. By is the sender's self-reported
	// name.
	Approve string `json:"approve,omitempty"`
	Deny    string `json:"deny,omitempty"`
	By      string `json:"by,omitempty"`
	// Resolve states the outcome of an order whose status is unknown.
	Resolve core.Resolution `json:"resolve,omitzero"`

	name string
}

// Queued reports whether the request came from an Inbox, which awaits its response.
func (o *Request) Queued() bool { return o.name != "" }

// Command returns the record of a pause, flatten, halt or resume for an agent in the state s. The
// record of a refused command only uses up its serial number. Otherwise its annotation would take
// effect at some later time.
func (o *Request) Command(s *core.State) core.Command {
	c := core.Command{Control: o.Control, Serial: o.Serial}
	switch {
	case s.ControlState().Apply(o.Control, o.Argument).Refused:
		c.Control = ""
	case o.Control == controlcmd.Halt:
		c.Halt = o.Argument
	case o.Control == controlcmd.Resume:
		incidents, newBudget := controlcmd.ParseResume(o.Argument)
		c.Incidents = cmp.Or(incidents, s.Incident()) // never the quarantine's
		if found := s.UnrecordedLosses.Found; found.HasLoss() && c.Names(s.Incident()) && !newBudget {
			c.Count = found
		}
	}
	return c
}

// Response is the daemon's response to a request.
type Response struct {
	// Done is true if the request took effect. Otherwise Text explains why not.
	Done bool   `json:"done"`
	Text string `json:"text"`
	// NothingToResume is true for a resume if nothing keeps the agent from trading.
	NothingToResume bool `json:"nothingToResume,omitempty"`
}

// check validates the request.
func (o *Request) check() error {
	kinds := 0
	for _, asked := range []bool{o.Control != "", o.Approve != "", o.Deny != "", o.Resolve != core.Resolution{}} {
		if asked {
			kinds++
		}
	}
	switch {
	case kinds != 1 || o.Control != "" && !o.Control.Valid():
		return errors.New("expected one of pause, flatten, halt, resume, reduce, approve, deny and resolve")
	case o.Resolve != core.Resolution{} && (o.Resolve.ID == "" || o.Resolve.By == ""):
		return errors.New("expected a resolution with an order ID and the name of who states it")
	case o.Control == controlcmd.Halt && o.Argument == "":
		return errors.New("expected a reason for the halt")
	case o.Control == controlcmd.Reduce:
		if _, err := controlcmd.ParseReduction(o.Argument); err != nil {
			return err
		}
	case o.Control == controlcmd.KeepCoins:
		if _, err := controlcmd.ParsePosition(o.Argument); err != nil {
			return err
		}
	case o.Control == controlcmd.Flatten && o.Argument == controlcmd.UnlessHalted:
	case o.Argument != "" && o.Control != controlcmd.Halt && o.Control != controlcmd.Resume:
		return errors.New("expected an argument only with a halt, a resume, a reduce or a keep-coins")
	}
	for _, text := range []string{o.Argument, o.Approve, o.Deny, o.By, o.Resolve.ID, o.Resolve.By} {
		if len(text) > maxText || !utf8.ValidString(text) ||
			strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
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
